/*
 * care_claim.c - which machine looks after a shared deployment, and what it warns of
 *
 * The claim is {"machine", "until_ms", "warnings"}, and needs no lease. Of two that are made at once the later counts,
 * which the other machine sees at its next look. Meanwhile the lease and the revision keep their acts apart.
 */
#include <memories/state.h>

#include "core/base/argument.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/replica.h"
#include "operations/record/find.h"
#include "operations/record/warnings.h"
#include "operations/shared/shared.h"
#include "operations/team/sharing.h"

#define CLAIM_FILE "team/keeper"
/* In lengths of a lease. */
#define CLAIM_LASTS 5
#define CLAIM_RENEWED_AT 2

static int64_t left_ms(const struct store *store, json_object *claim)
{
    return json_get_int(claim, "until_ms", 0) - store_now_ms(store);
}

/* New reference; NULL: there is none that still counts. */
static json_object *read_claim(struct store *store, const char *id)
{
    AUTO_JSON json_object *files = store_file_list(store, id, CLAIM_FILE, NULL);
    const char *text = json_get_string(files, CLAIM_FILE);
    AUTO_JSON json_object *claim = text ? json_parse(text, CLAIM_FILE, NULL) : NULL;
    return json_get_string(claim, "machine") && left_ms(store, claim) > 0 ? STEAL(claim) : NULL;
}

json_object *sharing_other_claim(const struct session *session)
{
    AUTO_JSON json_object *claim = store_is_shared(session->store) ? read_claim(session->store, session->id) : NULL;
    AUTO_FREE char *own = claim ? sharing_machine_name(session->context) : NULL;
    return own && !json_says(claim, "machine", own) ? STEAL(claim) : NULL;
}

static int write_claim(struct store *store, const char *id, const char *machine, json_object *warnings,
                       memories_error **error)
{
    AUTO_JSON json_object *claim = json_object_new_object(), *files = json_object_new_object();
    int failed = json_set_string(claim, "machine", machine) || json_set(claim, "warnings", json_ref(warnings)) ||
                 json_set_int(claim, "until_ms", store_now_ms(store) + CLAIM_LASTS * store_lease_ms(store));
    AUTO_FREE char *text = failed ? NULL : json_text(claim);
    return !text || json_set_string(files, CLAIM_FILE, text)
               ? error_no_memory(error)
               : store_file_change(store, id, STORE_WITHOUT_LEASE, files, error);
}

static int claim_shared(const memories_context *context, struct store *store, const char *id, memories_error **error)
{
    AUTO_FREE char *own = sharing_machine_name(context);
    if (!own)
        return error_no_memory(error);
    AUTO_JSON json_object *claim = read_claim(store, id), *warnings = warnings_read(context->state_dir, id);
    if (!claim) { /* a routine call's rows may lack its renewal */
        int failed = store_refresh(store, error);
        if (failed)
            return failed;
        claim = read_claim(store, id);
    }
    if (claim && !json_says(claim, "machine", own))
        return error_set(error, MEMORIES_CONFLICT, "%s manages it", json_get_string(claim, "machine"));
    if (left_ms(store, claim) > CLAIM_RENEWED_AT * store_lease_ms(store) &&
        json_object_equal(warnings, json_get(claim, "warnings")))
        return 0;
    shared_mark_notes(store, claim != NULL);
    int failed = write_claim(store, id, own, warnings, error);
    shared_mark_notes(store, false);
    return failed;
}

int memories_care_claim(memories_context *context, const char *id, memories_error **error)
{
    context_begin(context);
    if (context_check(context, error) || argument_given(id, "id", error))
        return MEMORIES_INVALID;
    if (!shared_is_configured(context))
        return 0;
    context->is_routine = true;
    memories_error *problem = NULL;
    AUTO_JSON json_object *record = find_record(context, id, &problem);
    if (!record)
        return error_move(error, problem);
    struct store *store = find_store(context, record_id(record));
    return store_is_shared(store) ? claim_shared(context, store, record_id(record), error) : 0;
}
