/* other_state.c - gives a deployment whose nodes never ran the state of another time
 *
 *     other-state NAME revoke NODE       the secrets after the node has left
 *     other-state NAME rotate | advance  those of the first round of a rotation, or of its next one
 *     other-state NAME earlier           the revision of an earlier version
 */
#include <stdio.h>
#include <string.h>

#include "core/base/json.h"
#include "operations/pki/pki.h"
#include "operations/session/lease.h"
#include "operations/session/recording.h"
#include "operations/session/session.h"

static int drop_revision(struct session *session, memories_error **error)
{
    json_object *changes = json_object_new_object(), *spec = json_copy(record_spec(session->record));
    json_object_object_del(spec, "revision");
    return record_set_spec(changes, spec) || session_update(session, changes, error);
}

static int take_step(struct session *session, char **words, memories_error **error)
{
    if (!strcmp(words[0], "earlier"))
        return drop_revision(session, error);
    if (!strcmp(words[0], "revoke"))
        return secrets_revoke(session->secrets, words[1], error);
    if (!strcmp(words[0], "rotate"))
        return secrets_rotate(session->secrets, true, error);
    return secrets_rotation_advance(session->secrets, error);
}

int main(int argc, char **argv)
{
    memories_error *error = NULL;
    memories_context *context = argc > 2 ? memories_context_new(NULL, &error) : NULL;
    struct session *session = context ? session_find(context, argv[1], &error) : NULL;
    int failed = !session || session_lock(session, &error) || take_step(session, argv + 2, &error);
    if (error)
        fprintf(stderr, "%s\n", memories_error_message(error));
    memories_error_free(error);
    session_free(session);
    memories_context_free(context);
    return failed;
}
