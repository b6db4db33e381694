/* paths.c - paths that mean the same to a service as to this process, see install.h */
#include "agent/systemd/install.h"

#include <libgen.h>
#include <string.h>

#include "common/base/buffer.h"
#include "common/base/cleanup.h"

static char *join(const char *directory, const char *name)
{
    return text_format("%s/%s", strcmp(directory, "/") ? directory : "", name);
}

char *path_absolute(const char *path)
{
    if (*path == '/')
        return strdup(path);
    AUTO_FREE char *here = getcwd(NULL, 0);
    return here ? join(here, path) : NULL;
}

static char *rewrite_list(const char *list, bool keeps_relative)
{
    AUTO_FREE char *copy = strdup(list);
    AUTO_BUFFER struct buffer result = { 0 };
    if (!copy)
        return NULL;
    buffer_add(&result, "");
    for (char *rest, *entry = strtok_r(copy, ":", &rest); entry; entry = strtok_r(NULL, ":", &rest)) {
        if (*entry != '/' && !keeps_relative)
            continue;
        AUTO_FREE char *absolute = path_absolute(entry);
        if (!absolute)
            return NULL;
        buffer_printf(&result, "%s%s", result.length ? ":" : "", absolute);
    }
    return result.failed ? NULL : STEAL(result.data);
}

char *path_list_absolute(const char *list)
{
    return rewrite_list(list, true);
}

char *path_list_without_relative(const char *list)
{
    return rewrite_list(list, false);
}

char *path_canonical(const char *path)
{
    char *real = realpath(path, NULL);
    if (real || strcmp(path, "/") == 0 || *path != '/')
        return real;
    AUTO_FREE char *for_parent = strdup(path);
    AUTO_FREE char *for_name = strdup(path);
    AUTO_FREE char *parent = for_parent && for_name ? path_canonical(dirname(for_parent)) : NULL;
    if (!parent)
        return NULL;
    const char *name = basename(for_name);
    if (strcmp(name, "..") == 0)
        return strdup(dirname(parent));
    return strcmp(name, ".") == 0 ? STEAL(parent) : join(parent, name);
}
