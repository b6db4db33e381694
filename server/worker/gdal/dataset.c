/* dataset.c - sets GDAL up with few drivers, and opens files of this machine, see dataset.h */
#include "server/worker/gdal/dataset.h"

#include <cpl_conv.h>
#include <errno.h>
#include <gdal_frmts.h>
#include <sys/stat.h>

#include "common/base/cleanup.h"

#define BLOCK_CACHE_BYTES ((int64_t)32 << 20)

/* libgdal exports these, but the header that declares them is for C++. */
void RegisterOGRFlatGeobuf(void);
void RegisterOGRGeoJSON(void);
void RegisterOGRGeoPackage(void);

static bool is_set_up;

int dataset_set_up(struct problem *problem)
{
    if (confine_gdal(problem) || remote_vsi_install(problem))
        return problem->status;
    CPLSetErrorHandler(CPLQuietErrorHandler);
    CPLSetConfigOption("GDAL_MAX_BAND_COUNT", "512");
    GDALSetCacheMax64(BLOCK_CACHE_BYTES);
    GDALRegister_GTiff();
    GDALRegister_MEM();
    GDALRegister_PNG();
    RegisterOGRFlatGeobuf();
    RegisterOGRGeoJSON();
    RegisterOGRGeoPackage();
    is_set_up = true;
    return 0;
}

void dataset_tear_down(void)
{
    if (!is_set_up)
        return;
    is_set_up = false;
    GDALDestroy();
    confine_tear_down();
}

int dataset_open_vector(const char *path, GDALDatasetH *dataset, struct problem *problem)
{
    static const char *const drivers[] = { "GPKG", "GeoJSON", "FlatGeobuf", NULL };
    /* SQLite then neither reads nor creates files beside a GeoPackage. With @, other drivers ignore it silently. */
    static const char *const options[] = { "@IMMUTABLE=YES", NULL };
    static const char *const no_siblings[] = { NULL };
    *dataset = NULL;
    AUTO_FREE char *absolute = realpath(path, NULL); /* GDAL takes other names for URLs, or for GeoJSON itself */
    struct stat file;
    if (!absolute || stat(absolute, &file) || access(absolute, R_OK))
        return problem_set(problem, 502, "bad_source", "can't read %s: %s", path, strerror(errno));
    if (!S_ISREG(file.st_mode))
        return problem_set(problem, 502, "bad_source", "%s is not a regular file", path);
    CPLErrorReset();
    confine_has_refused_link();
    *dataset = GDALOpenEx(absolute, GDAL_OF_VECTOR | GDAL_OF_READONLY, drivers, options, no_siblings);
    if (confine_has_refused_link()) { /* GDAL would go on as if the file were in WGS 84 */
        dataset_close(dataset);
        return problem_set(problem, 502, "bad_source",
                           "%s gives its coordinate reference system as a link, which is not followed; remove the "
                           "file's field \"crs\" and set `crs` in the source's configuration, or convert the file with "
                           "ogr2ogr",
                           path);
    }
    if (*dataset)
        return 0;
    if (CPLGetLastErrorType() >= CE_Failure)
        return problem_set(problem, 502, "bad_source", "can't open %s: %s", path, CPLGetLastErrorMsg());
    return problem_set(problem, 502, "bad_source",
                       "%s is not a GeoPackage, GeoJSON or FlatGeobuf file with features; convert it with ogr2ogr",
                       path);
}

void dataset_close(GDALDatasetH *dataset)
{
    if (*dataset)
        GDALClose(STEAL(*dataset));
}

int dataset_explain(const struct allowance *allowance, const char *what, struct problem *problem)
{
    if (allowance && allowance->problem.status) {
        *problem = allowance->problem;
        return problem->status;
    }
    const char *reason = CPLGetLastErrorMsg();
    return problem_set(problem, 502, "bad_source", "%s: %s", what, *reason ? reason : "GDAL gives no reason");
}
