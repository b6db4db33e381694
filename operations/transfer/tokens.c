/* tokens.c - gives a new deployment the tokens of a backup from another topology, see transfer.h */
#include "operations/transfer/transfer.h"

#include <string.h>

#include "core/base/json.h"
#include "operations/backup/backup_tokens.h"
#include "operations/backup/restore.h"
#include "operations/backup/restore_record.h"
#include "operations/pki/tokens.h"
#include "operations/session/events.h"

static void warn_of_unknown(struct session *session, json_object *header, const char *name)
{
    if (!json_get(json_get(header, "token_digests"), name))
        session_printf(session, MEMORIES_EVENT_WARNING, "restore",
                       "the token %s gets a new value, so its clients must be updated: the backup was made by an "
                       "earlier release, and the original deployment is not in this state directory",
                       name);
    else if (!json_get(json_get(header, "tokens"), name))
        session_printf(session, MEMORIES_EVENT_WARNING, "restore",
                       "the token %s stays valid, but `memories env` can't print it: its value can't be read with this "
                       "state directory's memories.key",
                       name);
}

int transfer_gather_tokens(struct session *session, json_object *config, json_object *header, memories_error **error)
{
    const char *id = json_get_string_or(header, "deployment_id", "");
    json_object *former = json_get(header, "config");
    AUTO_JSON json_object *had = backup_tokens_granted(former), *wanted = backup_tokens_granted(config);
    int failed = had && wanted ? backup_tokens_unseal(session->context, header, error) : error_no_memory(error);

    /* The id becomes a path, and anybody may have written the header. */
    if (!failed && *id && *id != '.' && !strchr(id, '/'))
        failed = backup_tokens_put(session->context, id, former, header, error);
    if (failed)
        return failed;

    json_each(wanted, token) {
        const char *name = json_get_string(token, "name");
        if (name && !json_get(token, "sha256") && json_find(had, "name", name))
            warn_of_unknown(session, header, name);
    }
    return backup_tokens_seal(session->context, header, error);
}

int transfer_adopt_tokens(struct session *session, memories_error **error)
{
    json_object *record = session->record;
    bool has_notes = json_get(json_get(pending_get(record, PENDING_RESTORING), "transfer"), "notes");
    if (!has_notes || !pending_is_restoring(record, "wanted") || restore_lacks_files(session))
        return 0;

    AUTO_BACKUP_FILE struct backup_file file = { .fd = -1 };
    int failed = FIRST_FAILURE(restore_open_wanted(session, &file, error),
                               backup_tokens_unseal(session->context, file.header, error));

    json_object *digests = json_get(file.header, "token_digests"), *values = json_get(file.header, "tokens");
    AUTO_JSON json_object *granted = backup_tokens_granted(record_config(record));
    if (!failed && !granted)
        return error_no_memory(error);

    json_each_string_while(tokens_of(record_spec(record)), name, !failed)
        if (json_get_string(digests, name) && json_find(granted, "name", name))
            failed = tokens_adopt(session->secrets, name, json_get_string(values, name), json_get_string(digests, name),
                                  error);
    return failed;
}
