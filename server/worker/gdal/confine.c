/* confine.c - takes from GDAL and PROJ their own ways out, see dataset.h */
#include "server/worker/gdal/dataset.h"

#include <cpl_conv.h>
#include <cpl_http.h>
#include <cpl_string.h>
#include <cpl_vsi.h>
#include <errno.h>
#include <ogr_srs_api.h>

#include "common/base/cleanup.h"

static char **closed_prefixes; /* GDAL keeps pointers to them */
static thread_local bool has_refused_link;

static bool begins_with_one_of(const char *text, const char *const *beginnings)
{
    while (*beginnings && strncmp(text, *beginnings, strlen(*beginnings)))
        beginnings++;
    return *beginnings;
}

/* GDAL takes each of its options from the environment too. Some of them make it ignore errors or move pixels. */
static int clear_environment(struct problem *problem)
{
    static const char *const options[] = { "CPL_",  "GDAL_",       "GEOTIFF_", "GTIFF_", "OGR_", "OGRCT_", "OSR_",
                                           "PROJ_", "SPATIALITE_", "SQLITE_",  "GPKG_",  "VSI_", NULL };
    static const char *const kept[] = { "GDAL_DATA=", "PROJ_DATA=", "PROJ_LIB=", "SQLITE_TMPDIR=", NULL };
    for (size_t i = 0; environ[i];) {
        size_t length = strcspn(environ[i], "=");
        if (!environ[i][length] || !begins_with_one_of(environ[i], options) || begins_with_one_of(environ[i], kept)) {
            i++;
            continue;
        }
        AUTO_FREE char *name = strndup(environ[i], length);
        if (!name || unsetenv(name))
            return problem_no_memory(problem);
    }
    return 0;
}

static void *refuse_file(void *data, const char *name, const char *access)
{
    errno = EACCES;
    return NULL;
}

/* GDAL can't be rid of a file system, but it takes the first one, in the order of the alphabet, whose prefix fits. So
 * "/vsicurl" hides "/vsicurl/" and "/vsicurl?". Ours count as local, which shows whether that has worked. */
static int close_file_systems(struct problem *problem)
{
    VSIFilesystemPluginCallbacksStruct *callbacks = VSIAllocFilesystemPluginCallbacksStruct();
    if (!callbacks)
        return problem_no_memory(problem);
    callbacks->open = refuse_file;
    closed_prefixes = VSIGetFileSystemsPrefixes();
    int status = 0;
    for (char **prefix = closed_prefixes; !status && prefix && *prefix; prefix++) {
        if (!strcmp(*prefix, "/vsimem/"))
            continue;
        const char *path = CPLSPrintf("%sfile", *prefix);
        (*prefix)[strlen(*prefix) - 1] = '\0';
        bool is_new = CSLFindString(closed_prefixes, *prefix) == prefix - closed_prefixes;
        if ((is_new && VSIInstallPluginHandler(*prefix, callbacks)) || !VSIIsLocal(path))
            status = FAIL(problem,
                          "this release of GDAL does not allow disabling its virtual file system %s; build "
                          "with another release",
                          *prefix);
    }
    VSIFreeFilesystemPluginCallbacksStruct(callbacks);
    return status;
}

/* Without a result GDAL would send the request itself. */
static CPLHTTPResult *refuse_link(const char *url, CSLConstList options, GDALProgressFunc progress, void *progress_data,
                                  CPLHTTPFetchWriteFunc write_reply, void *write_data, void *data)
{
    CPLHTTPResult *result = CPLCalloc(1, sizeof *result);
    result->nStatus = 1;
    result->pszErrBuf = CPLStrdup("links in a source's file are not followed");
    has_refused_link = true;
    return result;
}

bool confine_has_refused_link(void)
{
    bool has = has_refused_link;
    has_refused_link = false;
    return has;
}

int confine_gdal(struct problem *problem)
{
    if (clear_environment(problem))
        return problem->status;
    CPLSetConfigOption("GDAL_CONFIG_FILE", "/dev/null");             /* in place of the files gdalrc */
    CPLSetConfigOption("GDAL_DISABLE_READDIR_ON_OPEN", "EMPTY_DIR"); /* no .ovr, .msk or .tfw beside a file */
    CPLSetConfigOption("GDAL_PAM_ENABLED", "NO");                    /* no .aux.xml */
    CPLHTTPSetFetchCallback(refuse_link, NULL);
    OSRSetPROJEnableNetwork(false);
    return close_file_systems(problem);
}

void confine_tear_down(void)
{
    CSLDestroy(STEAL(closed_prefixes));
}
