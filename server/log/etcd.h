/*
 * etcd.h - the log in etcd: what its files share. The keys are described in docs/server/storage.md.
 *
 * Each transaction also writes the key ETCD_HEAD. So one small linearizable read tells which revision the store needs,
 * however far other keys have moved etcd's own.
 *
 * An etcd that is full takes no write, not even that one. A deletion then removes the head first. While there are notes
 * without a head, followers watch all keys, and reads wait for etcd's own revision.
 *
 * The requests are those of etcd's rpc.proto as its JSON gateway takes them: bytes in base64, 64-bit numbers as
 * strings, and members that are 0, false or empty left out.
 */
#ifndef SERVER_LOG_ETCD_H
#define SERVER_LOG_ETCD_H

#include <stdatomic.h>

#include "common/base/buffer.h"
#include "common/base/cleanup.h"
#include "server/log/follower.h"

/* The number is that of the format. */
#define ETCD_PREFIX "/memories-server/1/"
#define ETCD_PREFIX_END "/memories-server/10" /* the first key behind those with the prefix */
#define ETCD_HEAD ETCD_PREFIX "head"          /* sorts before the notes */
#define ETCD_NOTES ETCD_PREFIX "notes/"
#define ETCD_VECTORS \
    ETCD_PREFIX "vectors/" /* the embeddings; they sort behind the notes, and so are loaded after them */
#define ETCD_EMBEDDER ETCD_PREFIX "embedder" /* sorts before the head */
#define ETCD_RECEIPTS ETCD_PREFIX "receipts/"

#define ETCD_TIMEOUT_MS 5000
#define ETCD_WRITE_TIMEOUT_MS 15000 /* beyond etcd's own limit, so that its reason arrives */
#define ETCD_REPLY_BYTES_MAX ((size_t)64 << 20)

/* What etcd held at one moment between a question and its answer. */
struct etcd_present {
    uint64_t cluster;
    int64_t revision;      /* etcd's own */
    int64_t head_revision; /* 0: there is no head */
    bool is_headless;      /* etcd or the store has notes all the same */
};

/* Reads that arrive during one question share the next. */
struct etcd_questions {
    pthread_mutex_t mutex;
    pthread_cond_t answered;
    uint64_t begun, ended;
    struct etcd_present present; /* of the one that has ended last */
    struct problem problem;      /* or why there is none */
};

struct etcd {
    struct follower follower;
    struct etcd_questions questions;
    _Atomic int64_t head_revision; /* at which the follower has last seen the head change */
    int64_t watch_revision;        /* the follower's own: it misses nothing if it watches from here */

    int64_t quota_bytes;
    _Atomic int64_t used_bytes, measured_ms;
    _Atomic int64_t written_revision;
    _Atomic int64_t lease; /* with which it has last claimed the turn to embed; or 0 */
    const char *node;      /* the value of ETCD_EMBEDDER during its turn; may be empty */
};

/* ---- etcd_gateway.c ---- */

/* Adds the bytes as a string of base64, between two pieces of JSON. */
void etcd_add_bytes(struct buffer *buffer, const char *opening, const char *bytes, size_t count, const char *closing);
void etcd_add_text(struct buffer *buffer, const char *opening, const char *text, const char *closing);
/* A member's bytes, with a NUL behind them; NULL without memory, or if it is not base64. */
char *etcd_get_bytes(json_object *object, const char *name, struct arena *arena, size_t *count);
int64_t etcd_get_number(json_object *object, const char *name);

/* Fails as client_call, and for etcd's errors: with 503 if it has done nothing, 504 if that is unknown, 410 for a
 * compacted revision, 413 and 507. */
int etcd_call(struct etcd *etcd, struct call *call, json_object **reply, struct problem *problem);
/* The same for a request that may change something. */
int etcd_post(struct etcd *etcd, const char *path, const struct buffer *body, json_object **reply,
              struct problem *problem);
/* The same for a request that may be sent twice. */
int etcd_ask(struct etcd *etcd, const char *path, const struct buffer *body, json_object **reply,
             struct problem *problem);
/* The same for a whole reply, or a line of a stream, that has been received. */
int etcd_read_reply(const char *text, size_t length, json_object **reply, struct problem *problem);

/* ---- etcd_present.c ---- */

/* 503 without a majority. 410 if this cluster's past is not the one that the store has followed. */
int etcd_ask_present(struct etcd *etcd, int64_t deadline_ms, struct etcd_present *present, struct problem *problem);
/* That 410, for what was seen before the question. */
int etcd_check_past(struct etcd *etcd, const struct checkpoint *seen, int64_t seen_head_revision,
                    const struct etcd_present *present, struct problem *problem);
#define ETCD_GONE_BACK "gone_back" /* its code, if the cluster is the same */
/* For the follower, after that 410: the code becomes LOG_REPLACED if etcd has the order to drop this store. */
int etcd_ask_order(struct etcd *etcd, struct problem *problem);
/* The revision from which on the store has all that was there. */
int64_t etcd_needed_revision(const struct etcd_present *present);
/* A name for what is loaded from this cluster now. */
void etcd_name_history(uint64_t cluster, char history[HISTORY_BYTES]);

/* ---- etcd_follow.c, etcd_change.c ---- */

int etcd_follow(struct follower *follower, struct problem *problem);
int etcd_change(struct log *log, struct change *changes, size_t count, int64_t *revision, struct problem *problem);
/* Deletes the key of an embedding, unless it was written again since. A failure is not told. */
void etcd_drop_embedding(struct etcd *etcd, const struct note *embedding);

/* ---- etcd_room.c ---- */

#define ETCD_FULL_ADVICE \
    "; delete notes or other keys and run `memories defragment`, or raise consensus.quota_mib with `memories update`"

/* Asks the member how much of its database is in use. */
int etcd_measure(struct etcd *etcd, struct problem *problem);
/* 507 if etcd has no room for more notes, or for more embeddings. */
int etcd_check_quota(struct etcd *etcd, bool for_embeddings, struct problem *problem);
bool etcd_room(struct log *log, const char *directory, struct log_room *room);

/* ---- etcd_receipt.c: for servers that hold requests ---- */

struct etcd_receipt {
    char key[sizeof ETCD_RECEIPTS + 8], value[33];
    int64_t after_revision; /* the transaction is made only if the key has not changed after this */
    int64_t began_ms;
    bool is_in_doubt; /* the transaction has been sent once without an answer */
};

int etcd_new_receipt(struct etcd *etcd, struct etcd_receipt *receipt, struct problem *problem);
/* As etcd_post. Once the transaction is in doubt, the request is repeated for the time of holding, and each failure is
 * 504. */
int etcd_post_until_known(struct etcd *etcd, struct etcd_receipt *receipt, const char *path, const struct buffer *body,
                          json_object **reply, struct problem *problem);
/* Likewise: the key as it was at that revision; NULL if it was not there. */
int etcd_read_past(struct etcd *etcd, struct etcd_receipt *receipt, const char *key, int64_t revision,
                   json_object **pair, struct problem *problem);
/* After the key was found changed, at `latest_revision`: the revision at which the transaction was made. 503 if it was
 * not, and never will be. */
int etcd_find_receipt(struct etcd *etcd, struct etcd_receipt *receipt, int64_t latest_revision, int64_t *revision,
                      struct problem *problem);

/* ---- etcd_turn.c ---- */

int etcd_take_turn(struct log *log, bool *is_mine, struct problem *problem);
void etcd_end_turn(struct log *log);

/* ---- key_walk.c: chooses the ranges in which all keys with a prefix are read, page by page ----
 *
 * etcd counts all keys of a range, whatever the limit. To ask for all the rest each time would take it quadratic time.
 * So a range with many pages is narrowed to the keys that share one more byte, and widened again when those are read.
 */

struct key_walk {
    struct buffer from, end; /* the next range, without its end; see `failed` of both */
    size_t prefix_bytes;
    bool is_done;
};

/* The prefix is ASCII, and not empty. */
void key_walk_begin(struct key_walk *walk, const char *prefix);
/* The range had so many pages, and the first has ended with this key. */
void key_walk_pass_key(struct key_walk *walk, const char *key, size_t key_bytes, size_t pages);
/* The range had no further page. */
void key_walk_pass_range(struct key_walk *walk);
void key_walk_clear(struct key_walk *walk);

#endif
