/*
 * saved.h - what the duties of one lane remember of one deployment
 *
 * It is {duty: state}, in the file DIRECTORY/deployments/ID/LANE.json, which is written only when it changes. Between
 * visits it is kept as text, which takes a fraction of the memory, and lets the duties go on while the disk is full.
 */
#ifndef AGENT_VISIT_SAVED_H
#define AGENT_VISIT_SAVED_H

#include <json-c/json.h>

#include "agent/base/settings.h"

/* All zero: not read yet. */
struct saved {
    char *path;
    char *text;
    bool is_unwritten;     /* the file lacks the last change */
    json_object *document; /* between saved_open and saved_close */
};

/* false: no memory. A file that is damaged counts as empty. */
bool saved_open(struct saved *saved, const struct settings *settings, const char *id, const char *lane);
void saved_write(struct saved *saved, const char *id);
void saved_close(struct saved *saved);
void saved_clear(struct saved *saved);

/* For the thread of another lane: the document as it was written last. New reference; NULL: there is none. */
json_object *saved_peek(const struct saved *saved, const struct settings *settings, const char *id, const char *lane);

/* The ids of the deployments that have a directory, as an array. New reference. */
json_object *saved_ids(const struct settings *settings);
/* Removes that directory. */
void saved_remove(const struct settings *settings, const char *id);

#endif
