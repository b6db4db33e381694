"""Made-up scenes of the parcels in examples/fields, in a catalogue on loopback. They need no data from outside.

They have the form of Sentinel-2's Collection 1: COGs in UTM with 10 m pixels and an offset, and classes at 20 m.
The crops grow through a summer, and hail sets parcel 17 back on 20 June. As a program it prints its URL, and serves
until it is ended.
"""
import contextlib
import os
import signal
import tempfile

import numpy
from osgeo import gdal, ogr, osr

from catalogue import Catalogue
from stage import Site

EXAMPLES = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../../examples")
PARCELS = os.path.abspath(os.path.join(EXAMPLES, "fields/parcels.geojson"))
COLLECTION = "sentinel-2-c1-l2a"
BOX = [15.087, 48.655, 15.113, 48.665]
EPSG, WEST_M, NORTH_M, COLUMNS, ROWS = 32633, 506300, 5390400, 212, 140
SCALE, OFFSET = 0.0001, -0.1
VEGETATION, CLOUD = 4, 9

# The day: the NDVI of the parcels 4, 17 and 18, and the part of the scene, from the west, that clouds cover.
SUMMER = {
    "2026-04-23": (0.55, 0.18, 0.62, 0), "2026-05-03": (0.68, 0.24, 0.72, 0), "2026-05-13": (0.78, 0.35, 0.79, 1),
    "2026-05-23": (0.83, 0.47, 0.45, 0), "2026-06-02": (0.82, 0.61, 0.58, 0), "2026-06-12": (0.76, 0.74, 0.70, 0),
    "2026-06-22": (0.62, 0.47, 0.71, 1), "2026-06-27": (0.54, 0.48, 0.74, 0), "2026-07-07": (0.35, 0.53, 0.78, 0.55),
    "2026-07-17": (0.21, 0.62, 0.43, 0), "2026-07-27": (0.19, 0.69, 0.55, 0), "2026-08-06": (0.20, 0.73, 0.66, 0),
    "2026-08-16": (0.24, 0.72, 0.71, 1), "2026-08-26": (0.27, 0.67, 0.74, 0),
}
HAIL_DAY, BESIDE_NDVI = "2026-06-20", 0.4
# An L with a pond: most of parcel 17, and a track along the south of parcel 4.
PLOT = {"type": "Polygon", "coordinates": [
    [[15.0912, 48.6572], [15.1038, 48.6572], [15.1038, 48.6622], [15.0965, 48.6622], [15.0965, 48.6573],
     [15.0912, 48.6573], [15.0912, 48.6572]],
    [[15.099, 48.659], [15.1, 48.661], [15.102, 48.659], [15.099, 48.659]]]}

gdal.UseExceptions()


def make_grid(meters, kind):
    grid = gdal.GetDriverByName("MEM").Create("", COLUMNS * 10 // meters, ROWS * 10 // meters, 1, kind)
    grid.SetGeoTransform([WEST_M, meters, 0, NORTH_M, 0, -meters])
    system = osr.SpatialReference()
    system.ImportFromEPSG(EPSG)
    grid.SetSpatialRef(system)
    return grid


def parcel_numbers():
    grid, parcels = make_grid(10, gdal.GDT_Byte), ogr.Open(PARCELS)
    gdal.RasterizeLayer(grid, [1], parcels.GetLayer(), options=["ATTRIBUTE=parcel"])
    return grid.ReadAsArray()


def bands_of(day, parcels):
    """Each asset's numbers."""
    *greenness, cloudy = SUMMER[day]
    row, column = numpy.mgrid[:ROWS, :COLUMNS]
    ndvi = numpy.select([parcels == number for number in (4, 17, 18)], greenness, BESIDE_NDVI)
    ndvi += 0.04 * numpy.sin(column / 7 + numpy.sin(row / 9)) + 0.02 * numpy.sin(row * 1.7 + column * column)
    if day > HAIL_DAY:  # its track runs across the parcel, and grows over
        ndvi += (parcels == 17) * (0.76 - greenness[1]) * 0.6 * numpy.cos((row + column / 2) / 13)
    red = 0.16 - 0.15 * ndvi
    clouds = column // 2 + 3 * numpy.sin(row // 2 / 4) < cloudy * (COLUMNS / 2 + 8) - 4
    light = {"red": red, "green": 0.055 + 0.45 * red, "blue": 0.015 + 0.55 * red, "nir": red * (1 + ndvi) / (1 - ndvi)}
    return {**{name: numpy.round((numpy.where(clouds, 0.6, part) - OFFSET) / SCALE) for name, part in light.items()},
            "scl": numpy.where(clouds, CLOUD, VEGETATION)[::2, ::2]}


class Fields(Catalogue):
    """A context manager."""

    def __init__(self):
        Site.__init__(self)
        self.api, self.items, self.page_max = self.url + "/v1", [], 100
        self.routes["/v1/search"] = self.search
        self.directory = tempfile.TemporaryDirectory(prefix="fields.")
        self.grids = {False: make_grid(10, gdal.GDT_UInt16), True: make_grid(20, gdal.GDT_Byte)}
        parcels = parcel_numbers()
        for day in SUMMER:
            self.add(self.make_item(day, bands_of(day, parcels)))

    def __exit__(self, *_):
        with self.directory:
            super().__exit__()

    def source(self, **more):
        return {**super().source("sentinel-2"), "collection": COLLECTION, **more}

    def make_item(self, day, bands):
        name, (west, south, east, north) = f"S2B_T33UWP_{day.replace('-', '')}T100559_L2A", BOX
        ring = [[west, south], [east, south], [east, north], [west, north], [west, south]]
        return {"type": "Feature", "stac_version": "1.0.0", "id": name, "collection": COLLECTION, "bbox": BOX,
                "geometry": {"type": "Polygon", "coordinates": [ring]}, "links": [],
                "properties": {"datetime": f"{day}T10:06:00Z", "eo:cloud_cover": 60 * SUMMER[day][-1]},
                "assets": {band: self.make_asset(name, band, numbers) for band, numbers in bands.items()}}

    def make_asset(self, item, band, numbers):
        name = {"blue": "B02", "green": "B03", "red": "B04", "nir": "B08", "scl": "SCL"}[band]
        route, path = f"/v1/files/{item}/{name}.tif", os.path.join(self.directory.name, f"{item}-{name}.tif")
        grid = self.grids[band == "scl"]
        grid.GetRasterBand(1).WriteArray(numbers)
        gdal.GetDriverByName("COG").CreateCopy(path, grid, options=["BLOCKSIZE=256", "COMPRESS=DEFLATE", "LEVEL=1"])
        self.routes[route] = path
        return {"href": self.url + route, "type": "image/tiff; application=geotiff; profile=cloud-optimized",
                "raster:bands": [{"nodata": 0, **({} if band == "scl" else {"scale": SCALE, "offset": OFFSET})}]}


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    with contextlib.suppress(KeyboardInterrupt), Fields() as fields:
        print(fields.api, flush=True)
        signal.pause()
