/* filter.c - takes a deployment's secrets out of the text that comes from its nodes, see filter.h */
#include "operations/session/filter.h"

#include <string.h>

#include "common/base/clock.h"
#include "common/base/json_walk.h"
#include "common/base/mask.h"
#include "common/product/specifiers.h"
#include "core/base/error.h"
#include "operations/pki/tokens.h"
#include "operations/session/events.h"
#include "operations/session/wait.h"
#include "operations/shared/state.h"

/* Less than a recorded secret needs to reach a node's log. */
#define CATCH_UP_MS 50
/* For the request of a reader whose copy of shared state has just become stale. */
#define READER_MARGIN_MS 500
/* dockerd logs "New memberlist node … Keys:[[1 2 …] [3 4 …]] …" (networkdb.New in libnetwork). */
#define GOSSIP_KEYS " Keys:[["
#define GOSSIP_KEYS_HIDDEN "(secret)]] "

static int add_value(struct session *session, const char *value, size_t bytes_min)
{
    LOCK_SCOPE(&session->context->event_lock);
    if (!session->filter.mask)
        session->filter.mask = json_object_new_array();
    return mask_add(session->filter.mask, value, bytes_min);
}

static int learn(struct session *session, const struct secret_register *secrets, enum register_extent extent,
                 memories_error **error)
{
    AUTO_JSON json_object *entries = register_list(secrets, extent, error);
    if (!entries)
        return MEMORIES_FAILED;

    json_each(entries, entry) {
        const char *value = json_get_string(entry, "value");
        if (value && add_value(session, value, MASK_BYTES_MIN))
            return error_no_memory(error);
    }

    /* In the mask, the placeholder stands for any text with the form of such a password. */
    if (extent >= REGISTER_WITH_ROWS && register_lacks_node_passwords(secrets, entries) &&
        add_value(session, NODE_PASSWORD, MASK_BYTES_MIN))
        return error_no_memory(error);
    return extent == REGISTER_WITH_RELEASES ? register_require_intact(secrets, entries, error) : 0;
}

int filter_learn(struct session *session, enum register_extent extent, memories_error **error)
{
    const struct secret_register secrets = session_register(session);
    return learn(session, &secrets, extent, error);
}

int filter_prepare_logs(struct session *session, int64_t since_ms, memories_error **error)
{
    if (since_ms < register_complete_since_ms(session->record))
        session_printf(session, MEMORIES_EVENT_WARNING, "note",
                       "log lines from before the recovery of %s may show previous values of its secrets; --since "
                       "excludes those lines",
                       session->id);
    return filter_learn(session, REGISTER_WITH_RELEASES, error);
}

int filter_add(struct session *session, json_object *values)
{
    int failed = 0;
    json_each_string_while(values, value, !failed)
        failed = add_value(session, value, 1);
    return failed;
}

/* The log continues while the store can't be read, or after the deployment is deleted. */
void filter_catch_up(struct session *session)
{
    if (clock_monotonic_ms() - session->filter.caught_up_ms < CATCH_UP_MS)
        return;

    store_refresh(session->store, NULL);
    AUTO_JSON json_object *record = store_deployment_find(session->store, session->id, NULL);
    const struct secret_register secrets = { session->context, session->store, record };
    if (record)
        learn(session, &secrets, REGISTER_WITH_ROWS, NULL);
    session->filter.caught_up_ms = clock_monotonic_ms();
}

bool filter_has_late_readers(const struct session *session, json_object *changes)
{
    if (!store_is_shared(session->store) || !record_has_worked(session->record))
        return false;

    json_each_member(record_secrets(changes), name, value)
        if (!json_equal(value, json_get(record_secrets(session->record), name)))
            return true;
    return false;
}

int filter_await_readers(struct session *session, memories_error **error)
{
    AUTO_WAIT struct wait wait = wait_at_most(session, STATE_FRESH_MS + READER_MARGIN_MS);
    return wait_pause(&wait, wait_left_ms(&wait), error);
}

static size_t remove_node_passwords(char *bytes, size_t count)
{
    AUTO_JSON json_object *mask = json_object_new_array();
    for (size_t at = 0; at < count; at++) {
        size_t digits = strspn(bytes + at, "0123456789abcdef");
        size_t escaped = at && bytes[at - 1] == '%' ? 2 : 0;
        if (digits == NODE_PASSWORD_DIGITS || digits == NODE_PASSWORD_DIGITS + escaped)
            mask_add_text(mask, bytes + at + digits - NODE_PASSWORD_DIGITS, NODE_PASSWORD_DIGITS, NODE_PASSWORD_DIGITS);
        at += digits;
    }
    return mask_apply(mask, bytes, count);
}

/* Plugins derive any number of passwords from a token, so these are recognized by their form. */
static size_t remove_derived_tokens(char *bytes, size_t count)
{
    const char *token = tokens_find(bytes, bytes + count);
    if (!token)
        return count;

    AUTO_JSON json_object *mask = json_object_new_array();
    for (; token; token = tokens_find(token + TOKEN_LENGTH, bytes + count))
        mask_add_text(mask, token, TOKEN_LENGTH, TOKEN_LENGTH);
    return mask_apply(mask, bytes, count);
}

/* Only the engines know these keys. A list that is cut off becomes asterisks, so that its rest is found later. */
static size_t remove_gossip_keys(char *bytes, size_t count)
{
    const size_t hidden = strlen(GOSSIP_KEYS_HIDDEN);
    for (char *at = bytes; (at = memmem(at, count - (size_t)(at - bytes), GOSSIP_KEYS, strlen(GOSSIP_KEYS)));) {
        at += strlen(GOSSIP_KEYS);
        size_t length = strspn(at, "0123456789[] *"), rest = count - (size_t)(at - bytes) - length;
        if (!rest || length < hidden) {
            memset(at, '*', length);
            continue;
        }

        memcpy(at, GOSSIP_KEYS_HIDDEN, hidden);
        memmove(at + hidden, at + length, rest + 1);
        count -= length - hidden;
    }
    return count;
}

bool filter_has_secrets(const struct session *session)
{
    return json_count(session->filter.mask) || json_get(record_spec(session->record), "swarm");
}

size_t filter_bytes(const struct session *session, char *bytes, size_t count)
{
    LOCK_SCOPE(&session->context->event_lock);
    if (!bytes)
        return count;

    count = remove_gossip_keys(bytes, count);
    if (!json_count(session->filter.mask))
        return count;

    count = remove_derived_tokens(bytes, mask_apply(session->filter.mask, bytes, count));
    return mask_finds(session->filter.mask, NODE_PASSWORD) ? remove_node_passwords(bytes, count) : count;
}

char *filter_text(const struct session *session, char *text)
{
    filter_bytes(session, text, text ? strlen(text) : 0);
    return text;
}

static int filter_string(json_object *string, void *session)
{
    AUTO_FREE char *text = filter_text(session, strdup(json_object_get_string(string)));
    return !json_object_set_string(string, text ? text : "");
}

json_object *filter_document(const struct session *session, json_object *document)
{
    static const char *const prose[] = { "message", "output", "last_lines", "error", "warning", "warnings", NULL };
    json_each(document, element)
        filter_document(session, element);
    json_each_member(document, key, member)
        if (text_is_listed(key, prose))
            json_each_text(member, NULL, filter_string, (void *)session);
        else
            filter_document(session, member);
    return document;
}

void filter_error(const struct session *session, memories_error *error)
{
    char *texts[] = { error->message, error->cause, error->request_id, error->hint, error->output };
    for (size_t i = 0; error->code != MEMORIES_NO_MEMORY && i < ARRAY_COUNT(texts); i++) /* that one is a constant */
        filter_text(session, texts[i]);
}
