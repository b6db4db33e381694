/* filter.c - takes a deployment's secrets out of the text that comes from its nodes, see filter.h */
#include "operations/session/filter.h"

#include <string.h>

#include "common/base/json_walk.h"
#include "common/base/mask.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "operations/pki/tokens.h"

int filter_learn(struct session *session, json_object *more)
{
    json_object *tokens = tokens_of(record_spec(session->record));
    LOCK_SCOPE(&session->context->event_lock);
    int failed = !session->filter.mask && !(session->filter.mask = json_object_new_array());
    json_each_member(record_secrets(session->record), name, value)
        failed |= value && mask_add(session->filter.mask, json_object_get_string(value), MASK_BYTES_MIN);
    for (size_t i = 0; i < json_count(more); i++)
        failed |= mask_add(session->filter.mask, json_string_at(more, i), 1);
    for (size_t i = 0; i < json_count(tokens); i++) { /* not by the cache: another process may yet replace them */
        AUTO_FREE char *path =
            text_format("%s/" TOKENS_DIRECTORY "/%s", secrets_directory(session->secrets), json_string_at(tokens, i));
        AUTO_FREE char *token = path ? file_read(path, BUFSIZ, &(size_t){ 0 }, NULL) : NULL;
        failed |= !path || (token && mask_add(session->filter.mask, token, MASK_BYTES_MIN));
    }
    return failed;
}

int filter_learn_former(struct session *session, memories_error **error)
{
    AUTO_JSON json_object *origins = store_release_origins(session->store, session->id, NULL);
    int failed = 0;
    json_each(origins, origin) {
        AUTO_JSON json_object *release = NULL; /* one that can't be read must not keep anybody from the logs */
        store_release_find(session->store, session->id, json_get_int(origin, "number", 0), &release, NULL);
        json_each_member(record_secrets(release), name, value)
            failed |= value && mask_add(session->filter.mask, json_object_get_string(value), MASK_BYTES_MIN);
    }
    return failed ? error_no_memory(error) : 0;
}

size_t filter_bytes(const struct session *session, char *bytes, size_t count)
{
    LOCK_SCOPE(&session->context->event_lock);
    return bytes && json_count(session->filter.mask) ? mask_apply(session->filter.mask, bytes, count) : count;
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
