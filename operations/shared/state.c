/* state.c - the shared state that a context uses, see state.h */
#include "operations/shared/state.h"

#include <errno.h>
#include <string.h>
#include <sys/file.h>
#include <sys/param.h>

#include "common/base/clock.h"
#include "common/base/encoding.h"
#include "common/base/fs.h"
#include "common/base/variadic.h"
#include "common/product/names.h"
#include "core/base/crypto.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "operations/context/care_lock.h"
#include "operations/shared/replica.h"

#define JOINED_FILE "%s/shared/address"
#define KEYS_FILE "%s/keys"
#define ADDRESS_BYTES_MAX 8192
#define DIGEST_BYTES 8 /* of an address, as the name of its directory */

#define LEASE_VARIABLE "MEMORIES_STATE_LEASE_S"
#define LEASE_S 60
#define LEASE_S_MIN 4
#define LEASE_S_MAX 600

#define CATALOG_TIMEOUT_MS 10000 /* after which the place counts as away */
#define TRANSFER_TIMEOUT_MS 60000

/* ---- The address ---- */

int state_joined(const memories_context *context, char **address, memories_error **error)
{
    AUTO_FREE char *path = text_format(JOINED_FILE, context->state_dir);
    *address = path ? fs_read(AT_FDCWD, path, ADDRESS_BYTES_MAX, NULL) : NULL;
    if (!path)
        return error_no_memory(error);
    if (!*address)
        return errno == ENOENT || errno == ENOTDIR ? 0 : error_set_errno(error, errno, "can't read %s", path);
    (*address)[strcspn(*address, "\n")] = '\0';
    return 0;
}

int state_address(const memories_context *context, char **address, memories_error **error)
{
    const char *given = context->state_address ? context->state_address : text_of_variable("MEMORIES_STATE");
    if (!given)
        return state_joined(context, address, error);
    *address = NULL;
    return !*given || text_keep(address, given) ? 0 : error_no_memory(error);
}

int state_join(const memories_context *context, const char *address, memories_error **error)
{
    AUTO_FREE char *path = text_format(JOINED_FILE, context->state_dir);
    AUTO_FREE char *line = address ? text_format("%s\n", address) : NULL;
    return address && !line ? error_no_memory(error) : file_put(path, line, true, error);
}

/* ---- Work on this machine ---- */

int state_lock(const memories_context *context, bool is_exclusive)
{
    AUTO_FREE char *directory = text_format("%s/shared", context->state_dir);
    int lock = directory ? open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC) : -1;
    if (lock < 0 || !flock(lock, (is_exclusive ? LOCK_EX : LOCK_SH) | LOCK_NB))
        return lock;
    int number = errno;
    close(lock);
    errno = number;
    return -1;
}

void state_unlock(int *lock)
{
    if (*lock < 0)
        return;
    flock(*lock, LOCK_UN); /* a child that another thread has forked would keep it */
    cleanup_fd(&*lock);
}

/* ---- Opening ---- */

const char *state_passphrase(const memories_context *context)
{
    const char *given = context->state_passphrase;
    return !given ? text_of_variable(STATE_PASSPHRASE_VARIABLE) : *given ? given : NULL;
}

/* A CI's secret is often a whole file, with a line end and an editor's mark. No passphrase has either. */
static char *trim_passphrase(const char *text)
{
    if (text_begins_with(text, ENCODING_MARK))
        text += strlen(ENCODING_MARK);
    return strndup(text, strcspn(text, "\r\n"));
}

static int read_lease_length(int64_t *lease_ms, memories_error **error)
{
    const char *text = text_of_variable(LEASE_VARIABLE);
    char *end = NULL;
    long seconds = text ? strtol(text, &end, 10) : LEASE_S;
    if ((!text || !*end) && seconds >= LEASE_S_MIN && seconds <= LEASE_S_MAX) {
        *lease_ms = seconds * 1000;
        return 0;
    }
    error_set(error, MEMORIES_INVALID, "\"%s\" is not a number of seconds from %d to %d", text, LEASE_S_MIN,
              LEASE_S_MAX);
    error_where(error, LEASE_VARIABLE);
    error_hint(error, "unset the variable to use the default lease of %d s for a deployment's lock", LEASE_S);
    return MEMORIES_INVALID;
}

static char *directory_for(const char *state_dir, const char *address)
{
    char name[2 * DIGEST_BYTES + 1];
    return sha256_hex(address, strlen(address), name, sizeof name) ? text_format("%s/shared/%s", state_dir, name)
                                                                   : NULL;
}

static int read_keys(struct state *state, memories_error **error)
{
    AUTO_FREE char *path = text_format(KEYS_FILE, state->directory);
    if (!path)
        return error_no_memory(error);
    text_wipe(&state->saved);
    state->saved = fs_read(AT_FDCWD, path, 2 * PLACE_CONTENT_MAX, NULL);
    return state->saved || errno == ENOENT ? 0 : error_set_errno(error, errno, "can't read %s", path);
}

static int open_team(struct state *state, const char *passphrase, memories_error **error)
{
    state->directory = directory_for(state->context->state_dir, place_address(state->place));
    int failed = state->directory ? read_keys(state, error) : error_no_memory(error);
    if (failed)
        return failed;
    bool is_joining = passphrase;
    if (!passphrase)
        passphrase = state_passphrase(state->context);
    char *trimmed = passphrase ? trim_passphrase(passphrase) : NULL;
    if (passphrase && !trimmed)
        return error_no_memory(error);
    state->team = team_open(state->place, state->saved, trimmed, is_joining ? NULL : error);
    if (!state->team && is_joining)
        state->team = team_open(state->place, NULL, trimmed, error);
    text_wipe(&trimmed);
    return state->team ? 0 : MEMORIES_FAILED;
}

struct state *state_open(memories_context *context, const char *address, const char *passphrase, memories_error **error)
{
    struct state *state = calloc(1, sizeof *state);
    if (!state)
        return error_null(error);
    state->context = context;
    if (!read_lease_length(&state->lease_ms, error) && context_store(context, error))
        state->place = place_open(context, address, error);
    if (!state->place || open_team(state, passphrase, error))
        state_close(STEAL(state));
    return state;
}

/* Keys that an earlier version has saved lack their address. */
struct state *state_open_directory(memories_context *context, const char *directory, memories_error **error)
{
    AUTO_FREE char *path = text_format(KEYS_FILE, directory), *present = NULL;
    char *text = path ? fs_read(AT_FDCWD, path, 2 * PLACE_CONTENT_MAX, NULL) : NULL;
    AUTO_JSON json_object *keys = text ? json_tokener_parse(text) : NULL;
    text_wipe(&text);
    const char *address = json_get_string(keys, "address");
    if (!address && state_address(context, &present, error))
        return NULL;
    struct state *state = address || present ? state_open(context, address ? address : present, NULL, error) : NULL;
    if (state && team_version(state->team) && text_equals(state->directory, directory))
        return state;
    state_close(state);
    error_set(error, MEMORIES_FAILED,
              "the directory %s does not contain the keys of a shared state, so the address of the shared "
              "state is unknown",
              directory);
    return NULL;
}

void state_close(struct state *state)
{
    if (!state)
        return;
    replicas_close(state);
    place_requests_clear(&state->preview, 1);
    team_close(state->team);
    team_close(state->former_team);
    place_close(state->place);
    memories_error_free(state->away);
    text_wipe(&state->saved);
    free(state->directory);
    free(state);
}

int state_of(memories_context *context, struct state **state, memories_error **error)
{
    *state = NULL;
    if (context->is_trying) /* a trial concerns nobody else */
        return 0;
    AUTO_ERROR memories_error *problem = NULL;
    AUTO_FREE char *address = NULL;
    if (!context->shared && !state_address(context, &address, &problem) && address)
        context->shared = state_open(context, address, NULL, &problem);
    *state = context->shared;
    if (memories_error_code(problem) == MEMORIES_NOT_FOUND) /* callers would take it for a deployment that is gone */
        problem->code = MEMORIES_FAILED;
    return error_move(error, STEAL(problem));
}

void state_warn(const struct state *state, const char *id, const char *format, ...)
{
    AUTO_FREE char *text = VARIADIC_TEXT(format);
    context_say(state->context, MEMORIES_EVENT_WARNING, id, "state", text);
}

/* ---- The catalog ---- */

int state_save(struct state *state, memories_error **error)
{
    char *text = team_save(state->team);
    AUTO_FREE char *path = text_format(KEYS_FILE, state->directory);
    int failed = text ? 0 : error_no_memory(error);
    if (text && !text_equals(text, state->saved))
        failed = file_put(path, text, true, error);
    if (!failed) {
        text_wipe(&state->saved);
        state->saved = STEAL(text);
    }
    text_wipe(&text);
    return failed;
}

/* NULL if it can't be read. */
static struct team *open_saved(struct state *state)
{
    return read_keys(state, NULL) ? NULL : team_open(state->place, state->saved, NULL, NULL);
}

int64_t state_saved_version(struct state *state)
{
    struct team *team = open_saved(state);
    int64_t version = team ? team_version(team) : 0;
    team_close(team);
    return version;
}

struct place_limits state_limits(const struct state *state)
{
    return (struct place_limits){ &state->context->cancel, TRANSFER_TIMEOUT_MS };
}

bool state_is_fresh(const struct state *state)
{
    return state->answered_ms && state->call == state->context->calls &&
           (clock_boot_ms() - state->answered_ms < STATE_FRESH_MS || (state->away && state->context->from_cache));
}

/* A wrong passphrase and a newer format are faults of this machine. An agent has to report what does not pass by
 * itself, and learns of it by the error. */
bool state_falls_back(const struct state *state, const memories_error *problem)
{
    int code = memories_error_code(problem);
    if (!problem || code == MEMORIES_CANCELLED || code == MEMORIES_NO_MEMORY || code == MEMORIES_NOT_FOUND)
        return false;
    if (state->context->from_cache || code == MEMORIES_TRANSIENT || code == MEMORIES_BUSY)
        return true;
    return code != MEMORIES_UNSUPPORTED && !team_needs_passphrase(state->team) && !care_lock_is_ours();
}

static int read_catalog(struct state *state, const char *wanted, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    struct place_limits limits = state_limits(state);
    int64_t patience_ms = state->context->patience_ms;
    limits.timeout_ms = MIN(CATALOG_TIMEOUT_MS, patience_ms ? patience_ms : state->lease_ms / 2);
    place_requests_clear(&state->preview, 1);
    state->preview = (struct place_request){ 0 };
    memories_error_free(STEAL(state->away));
    state->refreshes++;
    state->call = state->context->calls;
    state->asked_ms = clock_boot_ms();
    int failed = team_refresh(state->team, wanted, wanted ? &state->preview : NULL, limits, &problem);
    if (failed == MEMORIES_NOT_FOUND) /* as in state_of */
        problem->code = MEMORIES_FAILED;
    if (state_falls_back(state, problem))
        state->away = error_copy(problem);
    if (!failed)
        state_save(state, NULL); /* a full disk must not stop the work: the next command reads it again */
    idle_saw_catalog(state, !failed);
    state->answered_ms = !failed || state->away ? clock_boot_ms() : 0;
    return error_move(error, STEAL(problem));
}

/* A program that keeps running gets the new key of a rekey when this machine has joined again. */
static bool adopt_newer_keys(struct state *state)
{
    for (const struct replica *replica = state->replicas; replica; replica = replica->next)
        if (replica->is_holder)
            return false;
    struct team *team = open_saved(state);
    if (!team || team_key_count(team) <= team_key_count(state->team)) {
        team_close(team);
        return false;
    }
    team_close(state->former_team);
    state->former_team = state->team;
    state->team = team;
    for (struct replica *replica = state->replicas; replica; replica = replica->next)
        replica->log.team = team;
    return true;
}

int state_refresh(struct state *state, const char *wanted, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    if (read_catalog(state, wanted, &problem) == MEMORIES_DENIED && adopt_newer_keys(state))
        return read_catalog(state, wanted, error);
    return error_move(error, STEAL(problem));
}
