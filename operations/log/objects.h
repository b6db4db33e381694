/* objects.h - requests that the files of this folder share, and the words for an object that can't be used */
#ifndef OPERATIONS_LOG_OBJECTS_H
#define OPERATIONS_LOG_OBJECTS_H

#include "common/base/arena.h"
#include "common/base/buffer.h"
#include "operations/log/layout.h"

/* So many requests share a round trip. */
#define OBJECTS_AT_ONCE 64

/* Requests that are sent together. All zero is an empty batch. */
struct object_batch {
    struct place_request *requests;
    size_t count, capacity;
    struct arena arena;
    bool failed; /* memory ran out, which objects_send reports */
};
void object_batch_clear(struct object_batch *batch);
#define AUTO_BATCH __attribute__((cleanup(object_batch_clear)))

/* They copy name, content and file. */
void objects_add_request(struct object_batch *batch, struct place_request request);
void objects_add(struct object_batch *batch, enum place_verb verb, const char *name);
void objects_add_creation(struct object_batch *batch, const char *name, const struct buffer *content);
/* Adds the deletion of each listed object of the folder that has a lower number. */
void objects_delete_before(struct object_batch *batch, const struct place_request *listing, const char *folder,
                           int64_t number);
/* The timeout is for each round trip. */
int objects_send(struct place *place, struct object_batch *batch, struct place_limits limits, memories_error **error);

int objects_remove_folder(struct place *place, const char *folder, struct place_limits limits, memories_error **error);
/* All objects of a log that no catalog has or will have. What a failure leaves is swept later. */
void objects_discard_log(struct place *place, const struct log *log, struct place_limits limits);

/* Each returns the code of its error. fault: "is missing". */
int object_damaged(struct place *place, const char *name, const char *fault, memories_error **error);
int object_missing(struct place *place, const char *name, memories_error **error);
/* For a state that may be sound in itself, but does not go on from what this machine has seen. */
int object_set_back(struct place *place, const char *name, const char *fault, memories_error **error);
/* For a catalog with other keys than those that this machine has. */
int object_foreign(struct place *place, const char *name, memories_error **error);
/* For one that does not decrypt: it has a newer format, or was changed. bytes: at least its first line. */
int object_unreadable(struct place *place, const char *name, const void *bytes, size_t count, memories_error **error);

#endif
