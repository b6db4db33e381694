/* room.h - when a cluster is full of notes: the server refuses by this, and the topology plans and advises by it */
#ifndef COMMON_PRODUCT_ROOM_H
#define COMMON_PRODUCT_ROOM_H

#include <stdint.h>

/* Notes are written until this much of etcd's quota is in use. The rest is for deletions, and for other keys. */
#define ROOM_NOTES_PERCENT 80
/* Embeddings must not take the last room of the notes. */
#define ROOM_EMBEDDINGS_PERCENT 70

/* What a short note with a vector of 384 numbers takes in etcd: a page, and its share of the pages above. */
#define ROOM_USUAL_NOTE_BYTES 4150

/* A node's disk has the database, its copy during a defragmentation or a restore, and the server's store. */
#define ROOM_DISK_PERCENT 250

/* A header of /healthz: "NOTE_BYTES DISK_NOTES MEMORY_MIB": two of struct log_room, and the machine's memory. */
#define ROOM_HEADER "Memories-Room"

static inline int64_t room_limit_bytes(int64_t quota_bytes, int percent)
{
    return quota_bytes / 100 * percent;
}

/* Rounds down to two digits. An estimate has no more, and they would show each write to those without a token. */
static inline int64_t room_round(int64_t number)
{
    int64_t unit = 1;
    while (number / unit >= 100)
        unit *= 10;
    return number / unit * unit;
}

/* How many more notes of this size the quota takes. 0 exactly if the next one is refused. */
static inline int64_t room_notes_left(int64_t quota_bytes, int64_t used_bytes, int64_t note_bytes)
{
    int64_t free_bytes = room_limit_bytes(quota_bytes, ROOM_NOTES_PERCENT) - used_bytes;
    return free_bytes > 0 ? room_round((free_bytes - 1) / note_bytes + 1) : 0;
}

#endif
