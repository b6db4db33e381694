/*
 * search_path.c - the search path for a node's programs, see base.h
 *
 * PATH is for programs in a home directory. A set-id program ignores it.
 */
#include "plugins/providers/local/node/base.h"

#include <stdlib.h>
#include <string.h>

#include "common/product/installation.h"

static bool has_directory(const char *list, const char *directory, size_t length)
{
    for (const char *at = list; *at; at += strcspn(at, ":"), at += *at == ':')
        if (strcspn(at, ":") == length && !strncmp(at, directory, length))
            return true;
    return false;
}

/* Appends the absolute directories of `from` that are not in `list` yet. */
static void add_directories(char *list, const char *from)
{
    for (; *from; from += strcspn(from, ":"), from += *from == ':') {
        size_t length = strcspn(from, ":");
        if (*from != '/' || has_directory(list, from, length))
            continue;
        if (*list)
            strcat(list, ":");
        strncat(list, from, length);
    }
}

char *node_search_path(void)
{
    const struct installed_directory helpers = installed_helpers();
    const char *path = secure_getenv("PATH");
    path = path ? path : "";
    char *list = calloc(1, strlen(helpers.path) + strlen(path) + sizeof NODE_SYSTEM_PATH + 3);
    if (!list)
        return NULL;
    add_directories(list, helpers.path);
    add_directories(list, path);
    add_directories(list, NODE_SYSTEM_PATH);
    return list;
}
