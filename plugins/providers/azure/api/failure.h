/*
 * failure.h - turns Azure's errors into codes of the ABI
 *
 * An error has a code, and details that are errors themselves, some of them as text in the message. The outer code
 * may say nothing ("DeploymentFailed"), so the most specific code counts, and the HTTP status only without one: 409
 * stands for missing capacity and for quotas, and 429 may mean that another change is in progress.
 */
#ifndef AZURE_FAILURE_H
#define AZURE_FAILURE_H

#include <json-c/json.h>

#include <memories/plugin.h>

/* What fails, for the message and for the commands in the hint. */
struct azure_failure_place {
    const char *what;      /* "PUT /subscriptions/S/resourceGroups/G was refused" */
    const char *path;      /* of the request, for the subscription that it is about; or NULL */
    const char *audience;  /* of the request's token; or NULL */
    const char *challenge; /* the reply's header WWW-Authenticate; or NULL */
};

/* `document`: the body of a reply with an HTTP status of 300 or more; NULL: it is not JSON. *reason: as in struct
 * rest_reply. The texts are in the call's memory. */
struct memories_error_detail azure_failure_of_reply(struct memories_call *call, const struct azure_failure_place *place,
                                                    json_object *document, int32_t status, unsigned *reason);

/* What went wrong with an operation, a deployment, an entry of its list of operations, or any other object that ended
 * in "Failed" or "Canceled"; code 0: nothing. */
struct memories_error_detail azure_operation_error(struct memories_call *call, json_object *document, unsigned *reason);

/* "Succeeded", "Failed", "Running", …: of an operation, a deployment or any other object; NULL: it has none. */
const char *azure_state_of(json_object *document);
/* Whether it goes on: neither "Succeeded", nor "Failed", nor "Canceled". false for NULL. */
bool azure_state_goes_on(const char *state);

/* The resource provider that the subscription does not use yet ("Microsoft.Compute"), of an error whose reason is that.
 * In the call's memory; NULL: it is not named. */
const char *azure_failure_provider(struct memories_call *call, const struct memories_error_detail *error);

/* How to sign in with MFA. audience, challenge: as in struct azure_failure_place. NULL: no memory. */
const char *azure_mfa_hint(struct memories_call *call, const char *audience, const char *challenge);

/* The image is no longer available. The error's cause begins with the reason. */
bool azure_failure_is_no_image(const struct memories_error_detail *error);
/* Extensions of a machine are changed only while it runs. */
bool azure_failure_is_machine_off(const struct memories_error_detail *error);

#endif
