/*
 * room.h - the store's room on the disk: keeps the write-ahead log short, and a reserve for deleting on a full disk
 *
 * Deleting writes to the log, and emptying the log makes the database grow. So a primary holds a file of zeros, which
 * it gives up bit by bit when the disk is full. Until it has that back, notes may only go to free pages of the
 * database.
 */
#ifndef SERVER_STORE_ROOM_H
#define SERVER_STORE_ROOM_H

#include "server/store/files.h"

struct room {
    struct database *database; /* the writer's; it has no transaction open in any of these calls */
    const struct files *files;
    int64_t reserve_bytes;
    bool needs_reserve, is_growth_barred;
    int wal_pages, wal_pages_max; /* at the maximum the log is copied to the database */
    int wal_pages_to_wait;        /* at this length the writer waits for readers that keep it from that */
    _Atomic bool has_long_reader; /* the checker, for which no write waits; its thread sets this */
};

void room_open(struct room *room, struct database *database, const struct files *files, enum store_role role);
/* Comes before the database is closed. */
void room_close(struct room *room);

/* Takes what is missing of the reserve, if the disk has room. */
void room_fill_reserve(struct room *room);
void room_before_transaction(struct room *room, bool adds_notes);
void room_after_commit(struct room *room);
/* After a transaction has found the disk full. Returns whether it has given up some of the reserve. */
bool room_make(struct room *room, bool adds_notes);
/* Tries to leave nothing of deleted notes in the log. Returns whether it has. */
bool room_wipe_log(struct room *room);

#endif
