/* remote_vsi.c - the virtual file system through which GDAL reads remote files, see remote_file.h */
#include "server/worker/gdal/remote_file.h"

#include <cpl_vsi.h>
#include <errno.h>
#include <sys/param.h>

#define PREFIX "/vsifetch/"
#define NAME "file"

struct handle {
    struct remote_file *file;
    vsi_l_offset position;
};

static thread_local struct remote_file *offered;

static void *open_handle(void *data, const char *name, const char *access)
{
    errno = ENOENT;
    struct handle *handle = offered && !strcmp(name, NAME) ? malloc(sizeof *handle) : NULL;
    if (handle)
        *handle = (struct handle){ .file = offered };
    return handle;
}

static int close_handle(void *handle)
{
    free(handle);
    return 0;
}

static vsi_l_offset tell(void *data)
{
    const struct handle *handle = data;
    return handle->position;
}

static int seek(void *data, vsi_l_offset offset, int whence)
{
    struct handle *handle = data;
    if (whence != SEEK_SET)
        offset += whence == SEEK_CUR ? handle->position : (vsi_l_offset)handle->file->total_bytes;
    handle->position = offset;
    return 0;
}

static int is_at_end(void *data)
{
    const struct handle *handle = data;
    return handle->position >= (vsi_l_offset)handle->file->total_bytes;
}

static size_t read_items(void *data, void *items, size_t item_bytes, size_t count)
{
    struct handle *handle = data;
    size_t bytes = item_bytes * count;
    if (!handle->position) /* GDAL's look at the beginning, to know the format, may be longer than the file */
        bytes = MIN(bytes, (uint64_t)handle->file->total_bytes);
    struct byte_range range = { (int64_t)handle->position, (int64_t)bytes };
    if (!bytes || !remote_file_read(handle->file, range, items))
        return 0;
    handle->position += bytes;
    return bytes / item_bytes;
}

int remote_vsi_install(struct problem *problem)
{
    VSIFilesystemPluginCallbacksStruct *callbacks = VSIAllocFilesystemPluginCallbacksStruct();
    if (!callbacks)
        return problem_no_memory(problem);
    callbacks->open = open_handle;
    callbacks->close = close_handle;
    callbacks->tell = tell;
    callbacks->seek = seek;
    callbacks->eof = is_at_end;
    callbacks->read = read_items;
    int failed = VSIInstallPluginHandler(PREFIX, callbacks);
    VSIFreeFilesystemPluginCallbacksStruct(callbacks);
    return failed ? problem_no_memory(problem) : 0;
}

GDALDatasetH remote_vsi_open(struct remote_file *file)
{
    static const char *const drivers[] = { "GTiff", NULL };
    static const char *const options[] = { "GEOREF_SOURCES=INTERNAL", NULL };
    static const char *const siblings[] = { NAME, NULL };
    offered = file;
    GDALDatasetH dataset = GDALOpenEx(PREFIX NAME, GDAL_OF_RASTER | GDAL_OF_READONLY, drivers, options, siblings);
    offered = NULL;
    return dataset;
}
