/*
 * differences.h - what differs between two documents, with old and new values, for people to see
 *
 * Each document is given twice: as it is, to find the differences, and without its secrets, to show them.
 */
#ifndef OPERATIONS_PREVIEW_DIFFERENCES_H
#define OPERATIONS_PREVIEW_DIFFERENCES_H

#include <json-c/json.h>

struct version {
    json_object *real;
    json_object *shown;
};

/* Adds a line for each value that differs: {"input": "bootstrap.ports[0]", "before", "after" (left out if there is
 * none), "secret": true when a part of the value is not shown, "text": all of it for a person}. root: put before each
 * input, or "". 0 or MEMORIES_NO_MEMORY. */
int differences_add(json_object *lines, const char *root, struct version before, struct version after);
/* The same, but an object that only one of the documents has gets a line for each of its keys. */
int differences_add_keys(json_object *lines, struct version before, struct version after);

#endif
