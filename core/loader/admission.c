/* admission.c - explains errors by the addresses that nodes let in, see admission.h */
#include "core/loader/admission.h"

#include <stdlib.h>
#include <string.h>

#include "common/base/buffer.h"
#include "common/base/cleanup.h"
#include "core/base/json.h"
#include "core/store/members.h"

#define EVERYBODY "0.0.0.0/0"

/* ---- What the record tells ---- */

/* The addresses that the record names. For a recovered deployment they are unknown until its next change. */
static char *blocks_of(json_object *record)
{
    json_object *blocks = json_get_array(record_choices(record), "operators");
    if (!json_count(blocks) || json_has_string(blocks, EVERYBODY))
        return NULL;
    if (record_recovered(record) && record_generation(record) == 1)
        return strdup("its previous operators");
    return json_join(blocks, NULL, ", ", SIZE_MAX);
}

/* Whether nobody is to be asked for this machine's public address (plugins/common/cloud/prepare/operators.c). */
static bool is_unasked(void)
{
    const char *url = secure_getenv("MEMORIES_ADDRESS_URL");
    return url && !*url;
}

/* An update lets this machine's public address in, unless the configuration names the addresses or nobody tells this
 * one. There is no advice for a first deployment: if it fails, it is deleted. */
static char *advice_of(json_object *record, bool is_new)
{
    json_object *spec = record_spec(record);
    bool is_asked = json_get_array(json_get_object(spec, "operators"), "source_ranges");
    if (!is_asked && !json_find_true(json_get(spec, "nodes"), "public_ip"))
        return NULL;
    return is_asked || is_new || is_unasked()
               ? strdup("add this machine's IP address to `network.operators`")
               : text_format("run `memories %s %s` to allow access from this machine",
                             json_get(record_choices(record), "team") ? "status" : "update", record_id(record));
}

void admission_clear(struct admission *admission)
{
    free(STEAL(admission->blocks));
    free(STEAL(admission->advice));
}

void admission_learn(struct admission *admission, json_object *record)
{
    admission_clear(admission);
    admission->blocks = blocks_of(record);
    admission->advice = advice_of(record, admission->is_new);
}

/* ---- What is told ---- */

/* Whether there was no connection and no refusal. This is what happens when a firewall drops the packets. */
static bool is_silent(const struct memories_http_response *response)
{
    return !response->status && response->error_code == MEMORIES_TIMEOUT && !response->sent;
}

static char *describe(const struct admission *admission, const char *access)
{
    const char *advice = admission->advice;
    return text_format("the firewall allows %s from %s only%s%s%s", access, admission->blocks, advice ? " (" : "",
                       advice ? advice : "", advice ? ")" : "");
}

char *admission_describe(const struct admission *admission, const char *before)
{
    AUTO_FREE char *firewall = describe(admission, "access");
    return firewall ? text_format("%s; %s", before, firewall) : NULL;
}

void admission_begin_step(struct admission *admission)
{
    admission->has_asked = false;
    admission->has_met_silence = false;
}

void admission_explain(struct admission *admission, const struct memories_http_request *const *requests,
                       struct memories_http_response *responses, size_t count)
{
    if (admission && count)
        admission->has_asked = true;
    if (!admission || !admission->blocks)
        return;

    for (size_t i = 0; i < count; i++) {
        if (requests[i]->identity)
            atomic_store(is_silent(&responses[i]) ? &admission->is_left_out : &admission->is_let_in, true);
        else if (is_silent(&responses[i]))
            admission->has_met_silence = true;
    }

    for (size_t i = 0; !admission->is_new && !atomic_load(&admission->is_let_in) && i < count; i++) {
        if (!requests[i]->identity)
            continue;
        char *text = admission_describe(admission, responses[i].error ? responses[i].error : "no response");
        if (!text)
            return;
        free((void *)(uintptr_t)responses[i].error);
        responses[i].error = text;
    }
}

char *admission_reason(struct admission *admission)
{
    if (!admission->blocks || admission->is_let_in)
        return NULL;
    if (admission->is_new)
        return admission->is_left_out ? admission_describe(admission, "no node has responded to this machine") : NULL;

    /* admission_explain has covered the requests with an identity. Any other request may be for a public port. */
    return admission->has_met_silence ? describe(admission, "access to non-public ports") : NULL;
}
