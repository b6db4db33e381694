/* backup_tokens.c - the tokens of the Memories Server's clients in a backup's header, see backup_tokens.h */
#include "operations/backup/backup_tokens.h"

#include "common/product/notes.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/pki/tokens.h"

json_object *backup_tokens_granted(json_object *config)
{
    json_object *gateway = json_get(json_get(config, "server"), "gateway");
    AUTO_JSON json_object *granted = json_object_new_array();
    if (json_get_bool(gateway, "first_token", true) &&
        json_add_object(granted, JSON_TEXT("name", SERVER_FIRST_TOKEN), JSON_TEXT("right", "write"),
                        JSON_TEXT("space", "*")))
        return NULL;

    return json_add_all(granted, json_get_array(gateway, "tokens")) ? NULL : STEAL(granted);
}

/* A token that has been replaced since the backup is left out. */
static int put_token(struct secrets *secrets, const char *name, const char *digest, json_object *header)
{
    const char *known = json_get_string(json_get(header, "token_digests"), name);
    if (known && !text_equals(known, digest))
        return 0;

    AUTO_FREE char *reference = text_format(SECRET_TOKEN "%s", name);
    const char *value = reference ? secrets_get(secrets, reference, NULL, NULL) : NULL;
    return !reference || json_set_string(json_ensure_object(header, "token_digests"), name, digest) ||
           (value && json_set_string(json_ensure_object(header, "tokens"), name, value));
}

int backup_tokens_put(memories_context *context, const char *id, json_object *config, json_object *header,
                      memories_error **error)
{
    AUTO_FREE char *directory = context_secrets_directory(context, id);
    AUTO_JSON json_object *granted = backup_tokens_granted(config);
    if (!directory || !granted)
        return error_no_memory(error);

    AUTO_JSON json_object *digests = tokens_read_digests(directory, error);
    struct secrets *secrets = digests ? secrets_open(directory, id, error) : NULL;
    if (!secrets)
        return MEMORIES_FAILED;

    int failed = 0;
    json_each_while(granted, token, !failed) {
        const char *name = json_get_string(token, "name");
        const char *digest = name ? json_get_string(digests, name) : NULL;
        failed = digest && put_token(secrets, name, digest, header);
    }
    secrets_free(secrets);
    return failed ? error_no_memory(error) : 0;
}

int backup_tokens_seal(memories_context *context, json_object *header, memories_error **error)
{
    if (!json_get(header, "tokens"))
        return 0;
    struct store *store = context_store(context, error);
    if (!store)
        return MEMORIES_FAILED;

    char *text = json_text(json_get(header, "tokens"));
    AUTO_FREE char *sealed = text ? store_seal(store, text, error) : NULL;
    text_wipe(&text);
    json_object_object_del(header, "tokens");
    return sealed && !json_set_string(header, "sealed_tokens", sealed) ? 0 : error_no_memory(error);
}

int backup_tokens_unseal(memories_context *context, json_object *header, memories_error **error)
{
    const char *sealed = json_get_string(header, "sealed_tokens");
    char *text = sealed ? store_unseal(context->store, sealed, NULL) : NULL;
    AUTO_JSON json_object *tokens = text ? json_parse(text, "the encrypted tokens", NULL) : NULL;
    int failed = json_set_optional_ref(header, "tokens", tokens);

    text_wipe(&text);
    json_object_object_del(header, "sealed_tokens");
    return failed ? error_no_memory(error) : 0;
}
