/*
 * git.c - lists the files that git tracks, from its index; see gitformat-index(5)
 *
 * git itself is not run, since a repository's settings can make it start other programs.
 */
#include <string.h>

#include "common/base/fs.h"
#include "operations/tools/init/project.h"

#define INDEX_BYTES_MAX (32u << 20)
#define HEADER_BYTES 12
#define ENTRY_BYTES 62 /* before its name, with SHA-1; the last two are flags */
#define IS_EXTENDED 0x4000
#define LENGTH_MASK 0xfff

static size_t read_number(const char *at, int bytes)
{
    size_t number = 0;
    for (int i = 0; i < bytes; i++)
        number = number << 8 | (unsigned char)at[i];
    return number;
}

json_object *git_list_files(struct project *project)
{
    const char *file = ".git/index";
    size_t count = 0;
    AUTO_FREE char *index =
        project_has(project, file) ? fs_read(project->directory, file, INDEX_BYTES_MAX, &count) : NULL;
    if (!index || count < HEADER_BYTES || memcmp(index, "DIRC", 4) || read_number(index + 4, 4) > 3)
        return NULL;

    json_object *files = project_new_array(project);
    size_t at = HEADER_BYTES;
    for (size_t left = read_number(index + 8, 4); left; left--) {
        if (at + ENTRY_BYTES + 2 > count)
            return NULL;

        size_t flags = read_number(index + at + ENTRY_BYTES - 2, 2);
        size_t before = ENTRY_BYTES + (flags & IS_EXTENDED ? 2 : 0);
        const char *name = index + at + before;
        size_t length = strnlen(name, count - at - before);
        if (!length || length != (flags & LENGTH_MASK) || at + before + length == count)
            return NULL; /* a split index, or another hash */

        project->no_memory |= json_add_string(files, name) != 0;
        at += (before + length + 8) / 8 * 8;
    }
    return files;
}
