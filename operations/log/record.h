/* record.h - an entry or a snapshot as objects: one, and more parts if the payload is large */
#ifndef OPERATIONS_LOG_RECORD_H
#define OPERATIONS_LOG_RECORD_H

#include "operations/log/log.h"
#include "operations/log/objects.h"

/* So much of a payload is in one object. */
#define LOG_PART_BYTES (PLACE_CONTENT_MAX - 1024)

/* It follows the payload's first part in the envelope. */
struct log_trailer {
    unsigned char follows[LOG_HASH_BYTES]; /* the hash of the entry before it; for a snapshot, of its own entry */
    unsigned char payload_bytes[4];        /* big-endian */
    unsigned char parts[8];                /* random, in their names, because several may try for one number */
    unsigned char end;                     /* enum log_end */
};

struct log_record {
    int64_t number;
    uint32_t key;
    struct log_trailer trailer;
    struct buffer payload;
};
void log_record_clear(struct log_record *record);
#define AUTO_RECORD __attribute__((cleanup(log_record_clear)))

/* Writes the further parts, and adds the creation of the record itself to `batch`. */
int log_record_prepare(const struct log *log, int64_t number, const char *suffix, const unsigned char *follows,
                       enum log_end end, struct log_payload payload, struct object_batch *batch,
                       struct place_limits limits, memories_error **error);

/* From the answer to a GET. The payload is whole only after log_record_complete, which reads any further parts. */
int log_record_open(const struct log *log, int64_t number, const struct place_request *object,
                    struct log_record *record, memories_error **error);
int log_record_complete(const struct log *log, struct log_record *record, struct place_limits limits,
                        memories_error **error);

#endif
