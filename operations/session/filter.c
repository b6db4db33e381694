/* filter.c - takes a deployment's secrets out of the text that comes from its nodes, see filter.h */
#include "operations/session/filter.h"

#include <string.h>

#include "common/base/clock.h"
#include "common/base/json_walk.h"
#include "common/base/mask.h"
#include "core/base/error.h"
#include "operations/pki/tokens.h"

/* Less than a recorded secret needs to reach a node's log. */
#define CATCH_UP_MS 50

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
    json_each(entries, entry)
        if (add_value(session, json_get_string(entry, "value"), MASK_BYTES_MIN))
            return error_no_memory(error);
    return entries ? 0 : MEMORIES_FAILED;
}

int filter_learn(struct session *session, enum register_extent extent, memories_error **error)
{
    const struct secret_register secrets = session_register(session);
    return learn(session, &secrets, extent, error);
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

size_t filter_bytes(const struct session *session, char *bytes, size_t count)
{
    LOCK_SCOPE(&session->context->event_lock);
    if (!bytes || !json_count(session->filter.mask))
        return count;
    return remove_derived_tokens(bytes, mask_apply(session->filter.mask, bytes, count));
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
