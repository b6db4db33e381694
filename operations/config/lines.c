/*
 * lines.c - remembers on which line of a configuration each of its values stood
 *
 * The lines are kept beside the values, by their addresses. json-c's user data would be the natural place, but version
 * 0.19 takes those of an object or array that it frees for a pointer to its parent (json-c issue 934).
 */
#include <pthread.h>
#include <search.h>
#include <stdint.h>
#include <stdlib.h>

#include "common/base/cleanup.h"
#include "operations/config/config.h"

struct known_line {
    uintptr_t value;
    unsigned line;
};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static void *entries; /* a tree of tsearch */

static int compare(const void *one, const void *other)
{
    uintptr_t left = ((const struct known_line *)one)->value, right = ((const struct known_line *)other)->value;
    return (left > right) - (left < right);
}

/* The caller holds the lock. */
static struct known_line *find(json_object *value)
{
    struct known_line **found = tfind(&(struct known_line){ .value = (uintptr_t)value }, &entries, compare);
    return found ? *found : NULL;
}

/* json-c calls it when the value is freed; version 0.19 may do so twice. */
static void forget(json_object *value, void *unused)
{
    LOCK_SCOPE(&lock);
    struct known_line *entry = find(value);
    if (entry)
        tdelete(entry, &entries, compare);
    free(entry);
}

unsigned config_line(json_object *value)
{
    LOCK_SCOPE(&lock);
    const struct known_line *entry = find(value);
    return entry ? entry->line : 0;
}

/* A null is no object, and json-c needs the deleter of a number whose text it keeps. Without memory a value has no
 * line, which only makes a message less exact. */
void config_set_line(json_object *value, size_t line)
{
    if (!value || json_object_get_userdata(value))
        return;
    json_object_set_userdata(value, NULL, line ? forget : NULL);
    struct known_line *entry = line ? malloc(sizeof *entry) : NULL;
    if (!entry)
        return;
    *entry = (struct known_line){ (uintptr_t)value, (unsigned)line };
    LOCK_SCOPE(&lock);
    if (!tsearch(entry, &entries, compare))
        free(entry);
}
