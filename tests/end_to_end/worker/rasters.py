"""Values and pictures of real and generated scenes. The reference converts the centre of every pixel, with numpy."""
import json
import struct
import unittest
import zlib

from driven import DrivenCase
from stage import shared

try:
    import numpy
    from osgeo import gdal, gdal_array, ogr, osr
except ImportError as error:
    print(f"skipped: {error} (apt-get install python3-gdal python3-numpy)")
    raise SystemExit(77)

gdal.UseExceptions()
CLASSES, HEAD_BYTES = [4, 5, 6], 16384
RANDOM = numpy.random.default_rng(32)
STOPS = {-0.2: "543005", 0: "a6611a", 0.2: "dfc27d", 0.4: "d9f0a3", 0.6: "78c679", 0.8: "238443", 1: "004529"}
UTM = 32633, (400000, 10, 0, 5300000, 0, -10)
WORLD = [-180, -90, 180, 90]


def system(code):
    result = osr.SpatialReference()
    result.ImportFromEPSG(code)
    result.SetAxisMappingStrategy(osr.OAMS_TRADITIONAL_GIS_ORDER)
    return result


def convert(x, y, source, target):
    if source == target:
        return x, y
    points = osr.CoordinateTransformation(system(source), system(target)).TransformPoints(
        numpy.column_stack([numpy.ravel(x), numpy.ravel(y)]).tolist())
    return numpy.array(points).T[:2].reshape(2, *numpy.shape(x))


def noise(height=90, width=100, kind="uint16", low=1, high=9000):
    return RANDOM.uniform(low, high, (height, width)).astype(kind)


class Raster:
    """Numbers on a grid, and the URL of their file."""

    def __init__(self, numbers, code, to_map, nodata):
        self.numbers, self.code, self.to_map, self.nodata = numbers, code, to_map, nodata
        self.url = self.path = None

    def place(self, column, row):
        t = self.to_map
        return t[0] + column * t[1] + row * t[2], t[3] + column * t[4] + row * t[5]

    def degrees(self, column, row):
        return convert(*self.place(numpy.asarray(column, float), numpy.asarray(row, float)), self.code, 4326)

    def box(self, left, top, right, bottom):
        (west, east), (north, south) = self.degrees([left, right], [top, bottom])
        return [(west + 180) % 360 - 180, min(south, north), (east + 180) % 360 - 180, max(south, north)]

    def at(self, x, y, code):
        """NaN outside, and for no data."""
        x, y = convert(x, y, code, self.code)
        t, (height, width) = gdal.InvGeoTransform(self.to_map), self.numbers.shape
        column, row = (numpy.floor(t[i] + x * t[i + 1] + y * t[i + 2] + 1e-9).astype(int) for i in (0, 3))
        numbers = self.numbers[row.clip(0, height - 1), column.clip(0, width - 1)]
        has_data = (column >= 0) & (column < width) & (row >= 0) & (row < height) & (numbers != self.nodata)
        return numpy.where(has_data, numbers.astype(float), numpy.nan)


def results_at(x, y, code, bands, mask):
    a, *others = (band.at(x, y, code) for band in bands)
    with numpy.errstate(all="ignore"):
        results = (a - others[0]) / (a + others[0]) if others else a
    return numpy.where(numpy.isin(mask.at(x, y, code), CLASSES), results, numpy.nan) if mask else results


class Case(DrivenCase):
    @classmethod
    def environment(cls):
        """If GDAL obeyed them, damaged tiles would give zeros, and pixels that are points would move."""
        cls.write("gdalrc", "[configoptions]\nGTIFF_IGNORE_READ_ERRORS=YES\n")
        return {"GDAL_CONFIG_FILE": cls.path("gdalrc"), "GTIFF_IGNORE_READ_ERRORS": "YES",
                "GTIFF_POINT_GEO_IGNORE": "YES"}

    def serve(self, route):
        name = f"/{len(self.site.routes)}.tif"
        self.site.routes[name] = route
        return self.site.url + name

    def raster(self, numbers, code=UTM[0], to_map=UTM[1], nodata=None, driver="COG",
               options="BLOCKSIZE=128 COMPRESS=DEFLATE RESAMPLING=NEAREST", change=None):
        raster, dataset = Raster(numbers, code, to_map, nodata), gdal_array.OpenArray(numbers)
        dataset = gdal.GetDriverByName("MEM").CreateCopy("", dataset)
        if code:
            dataset.SetSpatialRef(system(code))
            dataset.SetGeoTransform(to_map)
        if nodata is not None:
            dataset.GetRasterBand(1).SetNoDataValue(nodata)
        if change:
            change(dataset)
        raster.path = self.path(f"{len(self.site.routes)}.tif")
        gdal.GetDriverByName(driver).CreateCopy(raster.path, dataset, options=options.split())
        raster.url = self.serve(raster.path)
        return raster

    def read(self, call, bands, box, mask=None, **more):
        if mask:
            more.update(mask=mask.url, classes=sum(1 << number for number in CLASSES))
        return self.call(call, bands=[getattr(band, "url", band) for band in bands], bbox=list(box), **more)

    def measure(self, bands, box=WORLD, mask=None, **more):
        return self.read("measure", bands, box, mask, **more)


def shape(kind, coordinates):
    return {"type": kind, "coordinates": coordinates}


def rectangle(left, top, right, bottom):
    return [(left, top), (right, top), (right, bottom), (left, bottom), (left, top)]


def star(column, row, least, most, corners=11):
    angles = numpy.sort(RANDOM.uniform(0, 2 * numpy.pi, corners))
    ring = [(column + z.real, row + z.imag) for z in RANDOM.uniform(least, most, corners) * numpy.exp(1j * angles)]
    return ring + ring[:1]


class Outlines(Case):
    """Shapes are given in columns and rows. The reference is GDAL's own way from a layer in WGS 84 to pixels."""

    def on(self, band, kind, coordinates):
        def to_degrees(part):
            if isinstance(part, list):
                return [to_degrees(inner) for inner in part]
            longitude, latitude = band.degrees(*part)
            return [(float(longitude) + 180) % 360 - 180, float(latitude)]
        return shape(kind, to_degrees(coordinates))

    def assert_pixels(self, band, place, inside):
        found, numbers = self.measure([band], place=json.dumps(place)), band.numbers[inside]
        rows, columns = inside.nonzero()
        window = [columns.min(), rows.min(), numpy.ptp(columns) + 1, numpy.ptp(rows) + 1]
        self.assertEqual([found.get(name) for name in ("error", "pixels", "window")], [None, numbers.size, window])
        numpy.testing.assert_allclose([found["mean"], found["deviation"]], [numbers.mean(), numbers.std()], 1e-9)

    def assert_as_gdal(self, band, place, *options):
        flags = gdal.GetDriverByName("MEM").Create("", *band.numbers.shape[::-1])
        flags.SetSpatialRef(system(band.code))
        flags.SetGeoTransform(band.to_map)
        features = ogr.Open(json.dumps(place))
        gdal.RasterizeLayer(flags, [1], features.GetLayer(), burn_values=[1], options=list(options))
        with self.subTest(code=band.code, place=place):
            self.assert_pixels(band, place, flags.ReadAsArray() > 0)

    def test_each_type_on_many_grids(self):
        for code, to_map in (UTM, (32760, (814000, 100, 0, 8150000, 0, -100)),  # across 180°
                             (32633, (400000, 8, 3, 5300000, 3, -8)), (3035, (4000000, 30, 0, 3500000, 0, -30)),
                             (4326, (10, 0.001, 0, 50, 0, 0.001))):
            band = self.raster(noise(), code, to_map)
            holed = [rectangle(5.2, 6.3, 90.1, 80.7), star(50, 45, 15, 30)]
            places = [self.on(band, *one) for one in (
                ("Polygon", holed), ("MultiPolygon", [holed, [star(50, 45, 3, 9)]]),
                ("MultiPolygon", [[star(40, 40, 10, 30)], [star(50, 45, 10, 30)]]),  # they overlap
                ("Polygon", [[(9.1, 9.2), (80.3, 70.1), (80.2, 9.4), (9.3, 70.2), (9.1, 9.2)]]),  # it crosses itself
                ("Polygon", [star(90, 10, 30, 90)]), ("Polygon", [rectangle(-50, -50, 150, 150), star(9, 9, 9, 50)]),
                ("Point", (7.7, 8.2)), ("MultiPoint", star(60, 40, 5, 90)), ("LineString", star(50, 45, 5, 50)[1:]))]
            for place in *places, {"type": "GeometryCollection", "geometries": [places[-1], *places[2:4], places[-2]]}:
                self.assert_as_gdal(band, place)

    def test_an_outline_without_a_centre_has_the_pixels_that_it_touches(self):
        band = self.raster(noise())
        self.assert_as_gdal(band, self.on(band, "Polygon", [rectangle(7.6, 8.6, 20.3, 8.9)]), "ALL_TOUCHED=TRUE")
        for rings in [rectangle(102, 5, 150, 9)], [rectangle(-90, -90, 190, 190), rectangle(-9, -9, 110, 110)]:
            self.assertEqual(self.measure([band], place=json.dumps(self.on(band, "Polygon", rings)))["pixels"], 0)

    def test_only_the_outlines_own_pixels_are_limited(self):
        band = self.raster(numpy.tile(noise(kind="uint8", high=255), (20, 22)), options="BLOCKSIZE=128 OVERVIEWS=NONE")
        parts = [[star(*middle, 9, 40)] for middle in ((50, 50), (1050, 1050), (2150, 1750))]
        self.assert_as_gdal(band, self.on(band, "MultiPolygon", parts))
        self.assertLess(self.site.sent_bytes, band.numbers.size / 10)
        self.assert_as_gdal(band, self.on(band, "LineString", [(5.3 + 430 * i, 7.2 + 350 * i) for i in range(6)]))
        self.assert_fails(self.measure([band], place=json.dumps(shape("Polygon", [rectangle(*WORLD)]))),
                          "400 window_too_large.*outline")

    def test_long_edges_around_the_earth_or_a_pole(self):
        def circle(latitude):
            return [(longitude, latitude) for longitude in (10, 130, -110, 10)]
        for code, to_map in ((4326, (-180, 3.6, 0, 90, 0, -2)), (4326, (0, 3.6, 0, 90, 0, -2)),
                             (3413, (-2010000, 40000, 0, 1900000, 0, -40000))):
            band = self.raster(noise(), code, to_map)
            for rings, box in (([rectangle(150.1, 70.2, -140.3, 88.1)], [150.1, 70.2, -140.3, 88.1]),
                               ([rectangle(-20.3, 70.1, 30.2, 90)], [-20.3, 70.1, 30.2, 90]),
                               ([circle(76.1)], [-180, 76.1, 180, 90]),
                               ([circle(76.1)[::-1], circle(84.2)], [-180, 76.1, 180, 84.2])):
                found = self.measure([band], place=json.dumps(shape("Polygon", rings)))
                wanted = self.measure([band], box)
                for name in "pixels", "mean":  # a curve is followed to half a pixel
                    numpy.testing.assert_allclose(found[name], wanted[name], 1e-9 if code == 4326 else 0.02)


class Values(Case):
    def assert_right(self, bands, boxes, mask=None):
        first = bands[0]
        rows, columns = numpy.indices(first.numbers.shape)
        longitude, latitude = first.degrees(columns + 0.5, rows + 0.5)
        results = results_at(*first.place(columns + 0.5, rows + 0.5), first.code, bands, mask)
        for west, south, east, north in boxes:
            with self.subTest(code=first.code, box=(west, south, east, north)):
                inside = ((longitude - west) % 360 <= east - west + 360 * (west > east)) & (
                    latitude >= south) & (latitude <= north)
                clear = results[inside & numpy.isfinite(results)]
                self.assertGreater(clear.size, 0)
                found = self.measure(bands, (west, south, east, north), mask)
                window = [columns[inside].min(), rows[inside].min(), numpy.ptp(columns[inside]) + 1,
                          numpy.ptp(rows[inside]) + 1]
                self.assertEqual([found.get(name) for name in ("error", "pixels", "clear", "window")],
                                 [None, inside.sum(), clear.size, window])
                numpy.testing.assert_allclose([found[name] for name in ("mean", "deviation", "minimum", "maximum")],
                                              [clear.mean(), clear.std(), clear.min(), clear.max()], 1e-9, 1e-12)

    def test_real_scenes(self):
        with open(shared("raster", "expected.json")) as file:
            cases = json.load(file)
        self.assertEqual(len(cases), 8)
        for case in cases:
            files = case["bands"] + [case["mask"]]
            *bands, mask = (self.serve(shared("raster", case["scene"], name)) for name in files)
            rule = {"classes": 0b1110000} if case["mask"] == "SCL.tif" else {"bits": 0b11111}
            found = self.call("measure", bands=bands, mask=mask, bbox=case["bbox"], scale=case["scale"],
                              offset=case["offset"], nodata=0, **rule)
            for name in ("mean", "deviation"):
                found[name] = round(found[name], 4) if found["clear"] else None
            names = "pixels", "clear", "mean", "deviation"
            self.assertEqual([found[name] for name in names], [case[name] for name in names])

    def test_grids(self):
        for code, to_map in (
                UTM,
                (32756, (300000, 30, 0, 6250000, 0, -30)),  # south
                (32631, (160000, 100, 0, 4000, 0, -100)),  # across the equator and 0°
                (32760, (800000, 500, 0, 8150000, 0, -500)),  # across 180°
                (32601, (300000, 2000, 0, 7900000, 0, -2000)),  # from its other side, and far north
                (32633, (400000, 80, 30, 5300000, 30, -80)),  # turned
                (3035, (4000000, 9000, 0, 3500000, 0, -9000)),  # its axes are north, east
                (4326, (10, 0.001, 0, 50, 0, -0.001)),
                (4326, (10, 0.001, 0, 50, 0, 0.001)),  # south up
                (4326, (175, 0.1, 0, -10, 0, -0.1)),  # beyond 180°
                (3857, (19990000, 1000, 0, 0, 0, -1000)),  # beyond the end of its map
                (4269, (-100, 0.01, 0, 40, 0, -0.01))):
            bands = [self.raster(noise(), code, to_map) for _ in range(2)]
            box = bands[0].box
            self.assert_right(bands, [box(10.3, 7.2, 80.9, 71.4), box(-30.2, 40.1, 41.7, 130.3), WORLD,
                                      box(*RANDOM.uniform(0, 30, 2), *RANDOM.uniform(60, 90, 2))])

    def test_grids_around_the_earth_or_a_pole(self):
        boxes = [170.1, 60.2, -160.3, 88.1], [-20.3, 70.1, 30.2, 90], [10.1, 75.2, 9.2, 85.3], [-180, 80.1, 180, 90]
        for code, to_map in ((4326, (-180, 3.6, 0, 90, 0, -2)), (4326, (0, 3.6, 0, 90, 0, -2)),
                             (3413, (-2010000, 40000, 0, 1900000, 0, -40000)),
                             (3857, (-20037508.34, 400750.1668, 0, 20000000, 0, -400000))):
            self.assert_right([self.raster(noise(), code, to_map)], boxes)

    def test_maps_of_the_world_that_are_off_their_middle(self):
        for west, side in ((-17367530, 115783.5), (-5e6, 74500)):
            band = self.raster(noise(20, 300), 6933, (west, side, 0, 7e6, 0, -300000))
            self.assert_right([band], [(99.6, 9.1, -50.8, 60.6), (20.2, 9.1, -120.3, 60.6)])

    def test_a_small_box_on_both_ends_of_a_large_grid(self):
        band = self.raster(numpy.ones((200, 7200), "uint8"), 4326, (-180, 0.05, 0, 5, 0, -0.05))
        self.assertEqual(self.measure([band], [179, -5, -179, 5])["pixels"], 40 * 200)
        self.assert_fails(self.measure([band]), "400 window_too_large.*1.4 million")

    def test_centres_on_the_edge_count(self):
        band = self.raster(noise(), 4326, (10, 0.1, 0, 50, 0, -0.1))
        self.assertEqual(self.measure([band], [10.15, 49.35, 10.75, 49.85])["window"], [1, 1, 7, 6])

    def test_files_with_grids_of_their_own(self):
        def grid(side):
            return UTM[0], (400000, side, 0, 5300000, 0, -side)
        fine, coarse = self.raster(noise(140, 150)), self.raster(noise(70, 60), *grid(20))
        mask = self.raster(noise(24, 25, "uint8", 3, 8), *grid(60))
        west, south, east, north = fine.box(0, 0, 120, 120)
        other_system = self.raster(noise(kind="uint8", low=3, high=8), 4326,
                                   (west, (east - west) / 100, 0, north, 0, (south - north) / 90))
        boxes = [fine.box(3.3, 4.4, 145.5, 133.3)]
        self.assert_right([fine, coarse], boxes, mask)
        self.assert_right([coarse, fine], boxes, other_system)

    def test_types_and_their_own_no_data(self):
        for kind, nodata in (("uint8", 255), ("int16", -9999), ("uint16", 0), ("int32", -1), ("uint32", 7),
                             ("float32", -9999.9), ("float32", numpy.nan), ("float64", None)):
            numbers = noise(kind=kind, low=0 if kind[0] == "u" else -100, high=200)
            numbers[::3, ::2] = numpy.nan if nodata is None else nodata
            band = self.raster(numbers, nodata=nodata)
            band.nodata = None if nodata is None else numbers[0, 0]
            self.assert_right([band], [WORLD])

    def test_layouts_and_codecs(self):
        numbers = noise()
        for options in ("", "BLOCKYSIZE=7 COMPRESS=LZW PREDICTOR=2", "BLOCKYSIZE=90 COMPRESS=DEFLATE", "NBITS=14",
                        "TILED=YES BLOCKXSIZE=32 BLOCKYSIZE=16 COMPRESS=ZSTD", "BIGTIFF=YES ENDIANNESS=BIG"):
            band = self.raster(numbers, driver="GTiff", options=options)
            self.assert_right([band], [band.box(20.2, 30.3, 99.9, 89.9)])
        points = self.raster(numbers, change=lambda dataset: dataset.SetMetadataItem("AREA_OR_POINT", "Point"))
        self.assert_right([points], [points.box(20.2, 30.3, 70.7, 60.8)])
        numbers[:32] = 0
        sparse = self.raster(numbers, nodata=0, driver="GTiff", options="BLOCKYSIZE=16 SPARSE_OK=YES")
        self.assert_right([sparse], [WORLD])

    def test_a_mask_within_the_file(self):
        def hide_a_third(dataset):
            dataset.CreateMaskBand(gdal.GMF_PER_DATASET)
            dataset.GetRasterBand(1).GetMaskBand().WriteArray((numpy.indices((90, 100))[0] >= 30) * 255)
        self.assertEqual(self.measure([self.raster(noise(), change=hide_a_third)])["clear"], 6000)

    def test_scale_offset_and_given_no_data(self):
        a, b = (self.raster(numpy.array([numbers], "uint16")) for numbers in ([30, 5, 15, 7], [20, 30, 5, 9]))
        found = self.measure([a, b], scale=0.5, offset=-5, nodata=7)  # the third pixel's sum is 0
        self.assertEqual([found[name] for name in ("pixels", "clear", "negative", "maximum")], [4, 2, 1, 1 / 3])

    def test_sums_that_are_zero_but_for_rounding(self):
        """Dark water in Sentinel-2, and one pixel of a field."""
        a, b = (self.raster(numpy.array([[*numbers, last]], "uint16"))
                for numbers, last in ((range(900, 1101), 4000), (range(1100, 899, -1), 2000)))
        for scale in (0.0001, float(numpy.float32(0.0001))):
            found = self.measure([a, b], scale=scale, offset=-0.1)
            self.assertEqual((found["clear"], round(found["mean"], 6)), (1, 0.5))

    def test_points_and_boxes_outside(self):
        band = self.raster(noise())
        for box in (band.box(12.9, 34.1, 12.9, 34.1), band.box(12.6, 34.1, 13.2, 34.4)):
            found = self.measure([band], box)
            self.assertEqual([found["pixels"], found["window"], found["mean"]],
                             [1, [12, 34, 1, 1], band.numbers[34, 12]])
        for box in (band.box(-0.1, 5, -0.1, 5), band.box(101, 0, 120, 50), [-170, -50, -160, -40], [104, -1, 106, 1]):
            self.assertEqual(self.measure([band], box)["pixels"], 0)


class Requests(Case):
    def tiles(self, band, *places):
        dataset = gdal.Open(band.path)
        return sum(int(dataset.GetRasterBand(1).GetMetadataItem(f"BLOCK_SIZE_{x}_{y}", "TIFF")) for x, y in places)

    def test_one_for_the_head_and_one_for_each_row_of_tiles(self):
        band = self.raster(noise(512, 512))
        self.measure([band], band.box(140, 140, 370, 370))
        self.assertEqual([(method, self.site.url + path) for method, path, *_ in self.site.seen],
                         [("GET", band.url)] * 3)
        self.assertEqual(self.site.sent_bytes, HEAD_BYTES + self.tiles(band, (1, 1), (2, 1), (1, 2), (2, 2)) + 2 * 8)
        self.forget()
        self.measure([band])
        self.assertEqual(len(self.site.seen), 2)

    def test_bands_under_clouds_are_not_fetched(self):
        a, b, clouds = self.raster(noise(256, 256)), self.raster(noise(256, 256)), self.raster(noise(256, 256, high=3))
        found = self.measure([a, b], a.box(10, 10, 50, 50), clouds)
        self.assertEqual((found["clear"], sorted({self.site.url + path for _, path, *_ in self.site.seen})),
                         (0, sorted([a.url, clouds.url])))

    def test_a_small_picture_comes_from_an_overview(self):
        band = self.raster(noise(512, 512))
        self.assertEqual(self.read("draw", [band], band.box(0, 0, 512, 512), size=64, path=self.path("a.png")), {})
        self.assertEqual(len(self.site.seen), 2)
        self.assertLess(self.site.sent_bytes, 512 * 512 * 2 / 10)


class Pictures(Case):
    def draw(self, bands, box, size, mask=None, **more):
        self.assertEqual(self.read("draw", bands, box, mask, size=size, path=self.path("a.png"), **more), {})
        return numpy.moveaxis(gdal.Open(self.path("a.png")).ReadAsArray(), 0, -1).astype(int)

    def test_differences_have_the_documented_colors_at_their_places(self):
        grid = 32760, (800000, 500, 0, 8150000, 0, -500)
        bands, mask = [self.raster(noise(), *grid) for _ in range(2)], self.raster(noise(low=3, high=8), *grid)
        west, south, east, north = 179.7, -17.0, -179.7, -16.7
        picture = self.draw(bands, [west, south, east, north], 200, mask)
        self.assertEqual(picture.shape, (100, 200, 4))
        rows, columns = numpy.indices((100, 200)) + 0.5
        results = results_at(west + columns * 0.003, north - rows * 0.003, 4326, bands, mask)
        clear = numpy.isfinite(results)
        self.assertTrue(0.2 < clear.mean() < 0.6)
        numpy.testing.assert_array_equal(picture[..., 3], clear * 255)
        for channel in range(3):
            expected = numpy.interp(results[clear], list(STOPS), [bytes.fromhex(x)[channel] for x in STOPS.values()])
            numpy.testing.assert_allclose(picture[..., channel][clear], expected, atol=0.51)

    def test_a_grid_beyond_the_end_of_its_map(self):
        for code, left in ((3857, 19990000), (3857, -20090000), (3395, 19990000), (6933, 17320000), (3832, 19990000)):
            with self.subTest(code=code, left=left):
                band = self.raster(numpy.indices((90, 100), "uint8")[1], code, (left, 1000, 0, 0, 0, -1000))
                grey = self.draw([band], band.box(0, 0, 100, 90), 100)[5, :, 0]
                numpy.testing.assert_allclose(grey, numpy.linspace(0, 255, 100), atol=0.51)
                for column in (2, 97):
                    self.assertEqual(self.measure([band], band.box(*[column + 0.3, 5.3] * 2))["mean"], column)

    def test_an_overview_shows_the_same_place(self):
        rows, columns = numpy.indices((512, 512))
        band = self.raster((rows // 64 * 8 + columns // 64).astype("uint8"), 4326, (0, 0.01, 0, 5.12, 0, -0.01))
        grey = self.draw([band], [0, 0, 5.12, 5.12], 8)[..., 0]
        numpy.testing.assert_allclose(grey.ravel(), numpy.linspace(0, 255, 64), atol=0.51)

    def test_true_colors_show_the_clouds(self):
        grid, box = (4326, (0, 1, 0, 1, 0, -1)), [0, 0, 2, 1]
        bands = [self.raster(numpy.array([[number, 0]], "uint16"), *grid, nodata=0) for number in (5000, 1000, 250)]
        clouds = self.raster(numpy.array([[9, 9]], "uint8"), *grid)
        self.assertEqual(self.draw(bands, box, 2, clouds, scale=0.0001).tolist(), [[[255, 128, 64, 255], [0] * 4]])
        visual = self.raster(numpy.array([[[1, 2]], [[3, 4]], [[5, 6]]], "uint8"), *grid)
        self.assertEqual(self.draw([visual] * 3, box, 2).tolist(), [[[1, 3, 5, 255], [2, 4, 6, 255]]])

    def test_a_point_a_box_outside_and_a_wrong_size(self):
        band = self.raster(noise())
        self.assertEqual(self.draw([band], band.box(5.5, 5.5, 5.5, 5.5), 2).tolist(), [[[128, 128, 128, 255]] * 2] * 2)
        self.assertFalse(self.draw([band], [100, -5, 110, 5], 16).any())
        self.assert_fails(self.read("draw", [band], WORLD, size=1025), "^400")


def tiff(side, tile_side, offset, count):
    """A file with one tile, which is whatever its tags say."""
    tags = {256: side, 257: side, 258: 16, 259: 8, 262: 1, 322: tile_side, 323: tile_side, 324: offset, 325: count}
    extra = [(33550, 12, 3, struct.pack("<3d", 1e-4, 1e-4, 0)), (33922, 12, 6, struct.pack("<6d", 0, 0, 0, 0, 1, 0)),
             (34735, 3, 12, struct.pack("<12H", 1, 1, 0, 2, 1024, 0, 1, 2, 2048, 0, 1, 4326))]
    entries, rest = b"".join(struct.pack("<HHII", tag, 4, 1, value) for tag, value in tags.items()), b""
    for tag, kind, length, content in extra:
        entries += struct.pack("<HHII", tag, kind, length, 14 + 12 * (len(tags) + len(extra)) + len(rest))
        rest += content
    return (b"II*\0" + struct.pack("<IH", 8, len(tags) + len(extra)) + entries + bytes(4) + rest).ljust(2000, b"\0")


class BadFiles(Case):
    def setUp(self):
        super().setUp()
        self.band = self.raster(noise(256, 256), options="BLOCKSIZE=128 COMPRESS=DEFLATE OVERVIEWS=NONE")
        with open(self.band.path, "rb") as file:
            self.content = file.read()

    def measure_bytes(self, content, box=WORLD):
        return self.measure([self.serve(self.write("bad", content))], box)

    def test_cut_off_or_damaged(self):
        for length in (300, 700, 1500, HEAD_BYTES, len(self.content) - 10):
            self.assert_fails(self.measure_bytes(self.content[:length]), "502 bad_source.*cut off")
        self.assert_fails(self.measure_bytes(self.content[:-40000] + bytes(40000)), "can't read")

    def test_a_damaged_tile_that_still_unpacks(self):
        checksum = zlib.compress(b"\1" * 512)[-4:]
        tile = zlib.compress(b"\2" * 520)[:-4] + checksum
        self.assert_fails(self.measure_bytes(tiff(16, 16, 2000, len(tile)) + tile), "502 bad_source.*is damaged")

    def test_a_damaged_block_of_one_row(self):
        tile = zlib.compress(b"\2" * 40)[:-4] + zlib.compress(b"\1" * 32)[-4:]
        head = tiff(16, 16, 2000, len(tile))
        for height in 257, 323:
            head = head.replace(struct.pack("<HHII", height, 4, 1, 16), struct.pack("<HHII", height, 4, 1, 1))
        self.assert_fails(self.measure_bytes(head + tile), "502 bad_source.*is damaged")

    def test_a_damaged_strip_of_a_tall_image_of_bytes(self):
        pixels = RANDOM.integers(0, 256, (2100, 16), numpy.uint8)
        for rows in 1, len(pixels):
            with self.subTest(rows=rows):
                band = self.raster(pixels, driver="GTiff", options=f"COMPRESS=DEFLATE BLOCKYSIZE={rows}")
                self.assertNotIn("bad_source", str(self.measure([band.url])))

                dataset = gdal.Open(band.path)
                offset, size = (int(dataset.GetRasterBand(1).GetMetadataItem(f"BLOCK_{item}_0_0", "TIFF"))
                                for item in ("OFFSET", "SIZE"))
                with open(band.path, "rb") as file:
                    content = bytearray(file.read())
                damaged = zlib.compress(bytes(16 * rows + 8))[:-4] + content[offset + size - 4:offset + size]
                content[offset:offset + size] = damaged.ljust(size, b"\0")
                self.assert_fails(self.measure_bytes(bytes(content)), "502 bad_source.*is damaged")

    def test_a_tag_that_is_cut_off_is_not_passed_over(self):
        band = self.raster(noise(), driver="GTiff", options="")
        gdal.Open(band.path, gdal.GA_Update).SetMetadataItem("NOTE", "moves the tags to the end")
        with open(band.path, "rb") as file:
            self.assert_fails(self.measure_bytes(file.read()[:-4]), "cut off")

    def test_tags_that_ask_for_much(self):
        point = [0.001, 0.999, 0.001, 0.999]
        self.assert_fails(self.measure_bytes(tiff(16384, 16384, 1000, 100), point), "strips of more than 32 MiB")
        self.assert_fails(self.measure_bytes(tiff(256, 256, 1000, 2 ** 31), point), "cut off or damaged")
        self.assert_fails(self.measure_bytes(tiff(256, 256, 1000, 100), point), "can't read")
        self.assert_fails(self.measure_bytes(tiff(16384, 16384, 1000, 100)), "400 window_too_large")

    def test_what_is_fetched_is_limited(self):
        with open(self.write("bad", tiff(256, 256, 1000, 70 << 20)), "r+b") as file:
            file.truncate(80 << 20)
        self.assert_fails(self.measure([self.serve(self.path("bad"))]), "400 window_too_large.*64 MiB")
        self.assertEqual(self.site.sent_bytes, HEAD_BYTES)

    def test_other_formats_and_other_files(self):
        virtual = gdal.Translate("", self.band.path, format="VRT").GetMetadata("xml:VRT")[0]
        self.assert_fails(self.measure_bytes(virtual), "is not a GeoTIFF")
        self.assert_fails(self.measure([self.raster(noise(), code=None)]), "is not georeferenced")
        self.assert_fails(self.measure([self.raster(noise(kind="complex64"), driver="GTiff", options="")]), "complex")
        pointing = self.raster(noise(), driver="GTiff", options="")
        gdal.Open(pointing.path, gdal.GA_Update).SetMetadataItem("OVERVIEW_FILE", self.band.path, "OVERVIEWS")
        self.assert_fails(self.measure([pointing]), "in a separate file")

    def test_a_file_that_changes(self):
        def changing(header):
            def route(exchange):
                reply, version = exchange.reply, {header: str(len(self.site.seen))}
                exchange.reply = lambda status, body, kind, headers: reply(status, body, kind, {**headers, **version})
                exchange.reply_file(self.band.path)
                del exchange.reply
            return route

        def replaced(content):
            paths = iter([self.band.path, self.write("bad", content)])
            return self.serve(lambda exchange: exchange.reply_file(next(paths)))
        for header in ("ETag", "Last-Modified"):
            self.assert_fails(self.measure([self.serve(changing(header))]), "502 source_changed")
        for content in (self.content + b"more", b"less"):
            self.assert_fails(self.measure([replaced(content)]), "502 source_changed")

    def test_a_failure_that_passes(self):
        def route(exchange):
            if len(self.site.seen) == 2:
                return exchange.reply(503, b"<Error><Code>SlowDown</Code></Error>", "application/xml")
            exchange.reply_file(self.band.path)
        self.assertEqual(self.measure([self.serve(route)]), self.measure([self.band]))

    def test_servers_that_fail(self):
        self.assert_fails(self.measure([self.serve(lambda exchange: exchange.reply(200, self.content))]), "no_ranges")
        self.assert_fails(self.measure([self.band], timeout_ms=0), "504 timeout")
        self.assert_fails(self.measure([self.band, "s3://bucket/b.tif"]), "out_of_reach.*charges for downloads")
        result = self.measure([self.site.url + "/missing?signature=secret"])
        self.assert_fails(result, "/missing returned the status 404")
        self.assertNotIn("secret", result["error"])


if __name__ == "__main__":
    unittest.main()
