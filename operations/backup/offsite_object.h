/* offsite_object.h - the object that a URL names, and the file through which it passes on this machine */
#ifndef OPERATIONS_BACKUP_OFFSITE_OBJECT_H
#define OPERATIONS_BACKUP_OFFSITE_OBJECT_H

#include "operations/context/context.h"
#include "operations/place/place.h"

struct backup_object {
    memories_context *context;
    struct place *folder;
    char *name;
    char *spool; /* a private directory; or NULL */
    int lock;    /* on it */
};

struct place_limits backup_limits(const memories_context *context);

/* Sends no request. The caller has to call backup_object_close in any case. */
int backup_object_open(struct backup_object *object, memories_context *context, const char *url,
                       memories_error **error);
void backup_object_close(struct backup_object *object);
#define AUTO_BACKUP_OBJECT __attribute__((cleanup(backup_object_close)))

/* The path for a file that goes when the object is closed. To be called once. New string. */
char *backup_object_spool(struct backup_object *object, memories_error **error);
/* Uploads, downloads or deletes it. Returns an enum place_outcome, or a negative code. */
int backup_object_send(const struct backup_object *object, enum place_verb verb, const char *file,
                       memories_error **error);
/* Looks for a name in its folder by a listing, which a key that may only put and list can do. 1: it is there, and has
 * *bytes (may be NULL); 0: it is not; or a negative code. */
int backup_object_find(const struct backup_object *object, const char *name, struct place_limits limits, int64_t *bytes,
                       memories_error **error);
/* MEMORIES_NOT_FOUND: it is absent. */
int backup_object_download(const struct backup_object *object, const char *file, memories_error **error);

#endif
