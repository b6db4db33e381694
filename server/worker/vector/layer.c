/* layer.c - one layer of a file, see layer.h */
#include "server/worker/vector/layer.h"

#include <cpl_conv.h>
#include <string.h>

#include "common/base/cleanup.h"

/* Other layers are tables, such as the one in which QGIS keeps its styles. */
static bool has_shapes(OGRLayerH features)
{
    return OGR_L_GetGeomType(features) != wkbNone;
}

static int refuse_choice(GDALDatasetH dataset, const char *name, struct problem *problem)
{
    AUTO_BUFFER struct buffer names = { 0 };
    for (int i = 0; i < GDALDatasetGetLayerCount(dataset); i++)
        if (has_shapes(GDALDatasetGetLayer(dataset, i)))
            buffer_printf(&names, "%s\"%s\"", names.length ? ", " : "", OGR_L_GetName(GDALDatasetGetLayer(dataset, i)));
    if (names.failed)
        return problem_no_memory(problem);
    if (!names.length)
        return FAIL(problem, "the file has no layer with geometries");
    if (name)
        return FAIL(problem, "the file has no layer \"%.60s\" with geometries; set the source's `layer` to one of %s",
                    name, names.data);
    return FAIL(problem, "the file has several layers; set the source's `layer` to one of %s", names.data);
}

static int choose_features(struct layer *layer, const char *name, struct problem *problem)
{
    int count = 0;
    for (int i = 0; i < GDALDatasetGetLayerCount(layer->dataset); i++) {
        OGRLayerH features = GDALDatasetGetLayer(layer->dataset, i);
        if (has_shapes(features) && (!name || !strcasecmp(name, OGR_L_GetName(features)))) {
            layer->features = features;
            count++;
        }
    }
    return count == 1 ? 0 : refuse_choice(layer->dataset, name, problem);
}

int layer_open(struct layer *layer, const char *path, const struct layer_choice *choice, struct problem *problem)
{
    *layer = (struct layer){ 0 };
    /* Otherwise GDAL rewrites those strings of GeoJSON that look like dates. */
    CPLSetThreadLocalConfigOption("OGR_GEOJSON_DATE_AS_STRING", "YES");
    if (dataset_open_vector(path, &layer->dataset, problem))
        return problem->status;
    layer->is_geopackage = !strcmp(GDALGetDriverShortName(GDALGetDatasetDriver(layer->dataset)), "GPKG");
    /* The other formats have one layer, whose name may be that of the file, which is another one on a node. */
    return FIRST_FAILURE(choose_features(layer, layer->is_geopackage ? choice->name : NULL, problem),
                         projection_init(&layer->projection, layer->features, choice->crs, problem));
}

void layer_close(struct layer *layer)
{
    projection_clear(&layer->projection);
    dataset_close(&layer->dataset);
    *layer = (struct layer){ 0 };
}

/* Only GDAL's last error tells the end from a failure. A spatial filter leaves those of GEOS, for invalid shapes. */
static int check_end(struct problem *problem)
{
    if (CPLGetLastErrorType() < CE_Failure || strstr(CPLGetLastErrorMsg(), "Exception: "))
        return 0;
    return dataset_explain(NULL, "the file is damaged", problem);
}

int layer_read_next(OGRLayerH features, OGRFeatureH *feature, struct problem *problem)
{
    CPLErrorReset();
    return (*feature = OGR_L_GetNextFeature(features)) ? 0 : check_end(problem);
}

int layer_read(OGRLayerH features, int64_t id, OGRFeatureH *feature, struct problem *problem)
{
    CPLErrorReset();
    return (*feature = OGR_L_GetFeature(features, id)) ? 0 : check_end(problem);
}

void layer_release_feature(OGRFeatureH *feature)
{
    OGR_F_Destroy(STEAL(*feature));
}
