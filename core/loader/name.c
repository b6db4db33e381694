/* name.c - kinds and names of plugins and their files */
#include "core/loader/name.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include <memories/plugin.h>

#include "common/base/cleanup.h"
#include "common/base/text.h"

#define PROGRAM_SUFFIX ".exec"

const char *plugin_kind_name(uint32_t kind)
{
    return kind == MEMORIES_PLUGIN_PROVIDER ? "provider" : kind == MEMORIES_PLUGIN_TOPOLOGY ? "topology" : "plugin";
}

uint32_t plugin_kind_of(const char *text)
{
    return !strcmp(text, "provider")   ? MEMORIES_PLUGIN_PROVIDER
           : !strcmp(text, "topology") ? MEMORIES_PLUGIN_TOPOLOGY
                                       : 0;
}

bool plugin_name_is_valid(const char *name)
{
    size_t length = strlen(name);
    return name[0] >= 'a' && name[0] <= 'z' && length < PLUGIN_NAME_BYTES &&
           strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789_") == length;
}

bool plugin_file_name_parse(const char *path, struct plugin_file_name *file)
{
    const char *slash = strrchr(path, '/');
    const char *base = slash ? slash + 1 : path;
    const char *dash = strchr(base, '-');
    const char *dot = dash ? strchr(dash, '.') : NULL;
    char kind[16];
    if (!dot || (strcmp(dot, ".so") && strcmp(dot, PROGRAM_SUFFIX)) || (size_t)(dash - base) >= sizeof kind ||
        (size_t)(dot - dash - 1) >= sizeof file->name)
        return false;
    snprintf(kind, sizeof kind, "%.*s", (int)(dash - base), base);
    snprintf(file->name, sizeof file->name, "%.*s", (int)(dot - dash - 1), dash + 1);
    file->kind = plugin_kind_of(kind);
    return file->kind && plugin_name_is_valid(file->name);
}

bool plugin_is_program(const char *path)
{
    return path && text_equals(strrchr(path, '.'), PROGRAM_SUFFIX);
}

char *plugin_path_in(const char *directory, uint32_t kind, const char *name)
{
    AUTO_FREE char *library = text_format("%s/%s-%s.so", directory, plugin_kind_name(kind), name);
    AUTO_FREE char *program = text_format("%s/%s-%s" PROGRAM_SUFFIX, directory, plugin_kind_name(kind), name);
    struct stat info;
    return library && program && lstat(library, &info) && !lstat(program, &info) ? STEAL(program) : STEAL(library);
}
