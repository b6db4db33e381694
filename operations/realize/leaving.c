/* leaving.c - the steps for nodes that leave or are replaced, see leaving.h */
#include "operations/realize/leaving.h"

#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/converge/copies.h"
#include "operations/realize/realize.h"
#include "operations/realize/release.h"
#include "operations/realize/switching.h"

int leaving_find(struct session *session, memories_error **error)
{
    return session_has_leaving(session, &session->pass.has_leaving, error);
}

/* The topology has to reach the nodes to release some: they need valid certificates, and have to be switched on. */
int leaving_release(struct session *session, memories_error **error)
{
    int failed = 0;
    bool has_renewed_all;
    if (session->pass.has_leaving && session->command.certificates_ended)
        failed = renew_staying(session, &has_renewed_all, error);
    if (!failed && session->pass.has_leaving && session->topology->ops.topology.release)
        failed = switch_on_members(session, error);
    if (failed)
        return failed;

    return FIRST_FAILURE(copies_await(session, error), session_release(session, error));
}
