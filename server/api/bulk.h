/* bulk.h - any number of notes into and out of /v1/memories, as JSON, GeoJSON or CSV */
#ifndef SERVER_API_BULK_H
#define SERVER_API_BULK_H

#include "server/api/api.h"
#include "server/bulk/bulk.h"

/* Of the notes of one transaction, by note_written_bytes: a replica passes it on in one request, and so does etcd. */
#define TRANSACTION_BYTES_MAX ((size_t)1 << 20)

/* import.c: whether the body is a file to import, by its Content-Type, its parameters, or how it begins. */
bool bulk_is_import(const struct request *request, enum bulk_format *format);
/* Checks the whole body, and then stores its notes in as many transactions as it takes. */
int bulk_import(struct request *request, enum bulk_format format);

/* export.c: streams all notes that pass the listing's filter, from its `after` on, and at most `count`. For
 * space=* it takes one space after the other, in JSON Lines. */
int bulk_export(struct request *request, enum bulk_format format, const struct listing *listing, int64_t count);

#endif
