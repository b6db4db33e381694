/* offsite_passphrase.c - encrypts backups for a team, see offsite.h */
#include "operations/backup/offsite.h"

#include <openssl/sha.h>
#include <string.h>

#include "common/base/base64.h"
#include "core/base/error.h"
#include "operations/archive/source.h"
#include "operations/backup/backup_secrets.h"
#include "operations/log/envelope.h"
#include "operations/shared/state.h"

#define ENVELOPE_NAME "backup"

static char *take_secret(char secret[TEAM_SECRET_BYTES], memories_error **error)
{
    char *copy = strdup(secret);
    explicit_bzero(secret, TEAM_SECRET_BYTES);
    return copy ? copy : error_null(error);
}

char *offsite_team_secret(const char *passphrase, memories_error **error)
{
    char secret[TEAM_SECRET_BYTES];
    return team_backup_secret_of(passphrase, secret, error) ? NULL : take_secret(secret, error);
}

/* *team: with the keys that this machine knows, also after a failure; or NULL. */
static int refresh_keys(memories_context *context, struct team **team, memories_error **error)
{
    struct state *state = NULL;
    int failed = state_of(context, &state, error);
    *team = state ? state->team : NULL;
    if (state && state->away && state_is_fresh(state))
        return error_move(error, error_copy(state->away));
    return failed || !state ? failed : state_refresh(state, NULL, error);
}

/* While the state is away, a backup with the last known key is better than none. */
char *backup_team_secret(memories_context *context, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    char secret[TEAM_SECRET_BYTES];
    struct team *team;
    int failed = refresh_keys(context, &team, &problem);
    if (team && (!failed || context->shared->away) && team_backup_secret(team, team_key_count(team), secret))
        return take_secret(secret, error);
    if (!problem)
        error_set(&problem, MEMORIES_FAILED, "there is no shared state whose key could encrypt the backup");
    error_move(error, STEAL(problem));
    return NULL;
}

int backup_team_unseal(memories_context *context, memories_backup_file *source, memories_error **error)
{
    AUTO_ERROR memories_error *stale = NULL;
    char secret[TEAM_SECRET_BYTES];
    struct team *team;
    refresh_keys(context, &team, &stale);
    for (uint32_t key = team ? team_key_count(team) : 0; key && team_backup_secret(team, key, secret); key--) {
        AUTO_ERROR memories_error *problem = NULL;
        int failed = backup_secrets_unseal(context, source, secret, &problem);
        explicit_bzero(secret, sizeof secret);
        if (failed != MEMORIES_DENIED || !source->stream)
            return error_move(error, STEAL(problem));
    }
    AUTO_FREE char *text = stale ? text_format("can't read the team's keys: %s", memories_error_message(stale)) : NULL;
    context_say(context, MEMORIES_EVENT_WARNING, NULL, "state", text);
    return 0;
}

/* ---- The secrets of a backup that is otherwise plain ---- */

static bool header_key(struct team *team, uint32_t number, struct key *key)
{
    char secret[TEAM_SECRET_BYTES];
    key->number = number;
    bool is_known =
        team_backup_secret(team, number, secret) && SHA256((const unsigned char *)secret, strlen(secret), key->bytes);
    explicit_bzero(secret, sizeof secret);
    return is_known;
}

char *offsite_team_seal(memories_context *context, const char *text, memories_error **error)
{
    struct team *team = context->shared->team;
    AUTO_KEY struct key key = { 0 };
    AUTO_BUFFER struct buffer envelope = { 0 }, encoded = { 0 };
    if (!header_key(team, team_key_count(team), &key) ||
        envelope_seal(&key, ENVELOPE_NAME, text, strlen(text), &envelope))
        return error_null(error);
    base64_encode(&encoded, envelope.data, envelope.length, 0);
    return encoded.failed ? error_null(error) : buffer_take(&encoded);
}

char *offsite_team_open(memories_context *context, const char *sealed)
{
    struct team *team;
    size_t bytes = 0, length = strlen(sealed);
    AUTO_FREE void *envelope = malloc(BASE64_COUNT_MAX(length) + 1);
    AUTO_KEY struct key key = { 0 };
    AUTO_PLAIN struct buffer plain = { 0 };
    refresh_keys(context, &team, NULL);
    if (!team || !envelope || !base64_decode(envelope, &bytes, sealed, length, 0) ||
        !header_key(team, envelope_key(envelope, bytes), &key) ||
        envelope_open(&key, ENVELOPE_NAME, envelope, bytes, &plain))
        return NULL;
    return buffer_take(&plain);
}
