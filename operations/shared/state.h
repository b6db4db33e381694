/*
 * state.h - the shared state that a context uses: its address, and its catalog as this machine last saw it
 *
 * The address is the context's own, or MEMORIES_STATE, or the one that the state directory has joined. Only the
 * context's thread may call these functions.
 */
#ifndef OPERATIONS_SHARED_STATE_H
#define OPERATIONS_SHARED_STATE_H

#include "common/base/text.h"
#include "operations/context/context.h"
#include "operations/log/log.h"

/* What was read so recently is not read again within one call. */
#define STATE_FRESH_MS 2000

/* Its nodes are processes of one machine. */
#define UNSHARED_PROVIDER "local"

struct state {
    memories_context *context;
    struct place *place;
    struct team *team;
    struct team *former_team; /* before the keys were read again; copies of its logs may still be in use */
    char *directory;          /* STATE_DIR/shared/DIGEST: the keys and the caches. state_save creates it. */
    int64_t lease_ms;
    struct replica *replicas; /* a list */
    char *saved;              /* the content of the file with the keys */

    /* Of the last state_refresh. The times are those of clock_boot_ms. */
    uint64_t refreshes; /* how many there were */
    uint64_t call;      /* context->calls */
    int64_t asked_ms, answered_ms;
    struct place_request preview;
    memories_error *away; /* the catalog could not be read, and the cache may serve */
};

/* *address: a new string; NULL if there is no shared state. state_joined goes by the state directory alone. */
int state_address(const memories_context *context, char **address, memories_error **error);
int state_joined(const memories_context *context, char **address, memories_error **error);
/* address NULL: the state directory leaves. The context uses what it has open until shared_close. */
int state_join(const memories_context *context, const char *address, memories_error **error);

/* The holders of leases share a lock on this machine's keys, and whoever removes these needs it alone. Returns its
 * descriptor, or -1 with errno: EWOULDBLOCK if it is taken. */
int state_lock(const memories_context *context, bool is_exclusive);
void state_unlock(int *lock);
#define AUTO_STATE_LOCK __attribute__((cleanup(state_unlock)))

/* The context's, or MEMORIES_STATE_PASSPHRASE. NULL if it is missing or empty. */
const char *state_passphrase(const memories_context *context);
/* Sends no request. passphrase NULL: state_passphrase; any other also takes the place of keys that are damaged. */
struct state *state_open(memories_context *context, const char *address, const char *passphrase,
                         memories_error **error);
/* The same for the state whose keys and cache are in this directory. */
struct state *state_open_directory(memories_context *context, const char *directory, memories_error **error);
void state_close(struct state *state);
/* *state: the context's, which is opened at its first use; NULL if it has none. */
int state_of(memories_context *context, struct state **state, memories_error **error);

/* id: of the deployment that it concerns, or NULL. */
void state_warn(const struct state *state, const char *id, const char *format, ...) PRINTF_LIKE(3, 4);

/* Reads the catalog and saves it. wanted: as for team_refresh. A failure may set `away`. */
int state_refresh(struct state *state, const char *wanted, memories_error **error);
/* Whether the cache serves the present call after this failure of the place. */
bool state_falls_back(const struct state *state, const memories_error *problem);
bool state_is_fresh(const struct state *state);
/* Writes the catalog with its keys to the directory, if it has changed. */
int state_save(struct state *state, memories_error **error);
/* The version of the catalog in the directory, which another process may have written; 0: none. */
int64_t state_saved_version(struct state *state);
/* For requests of the present call. */
struct place_limits state_limits(const struct state *state);

#endif
