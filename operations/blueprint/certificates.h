/*
 * certificates.h - certificates that are renewed, and how nodes get them
 *
 * A node gets its certificates with the files of its bootstrap. In the inputs of the node's resource they are
 * references. When a certificate is renewed, its reference gets a date, "valid_until". So the input has changed, and
 * the engine updates the node like after any other change, in turns. While one certificate authority replaces another,
 * "authorities" beside the reference says how many there are. The reference to the revocation list has the list's
 * "number". Which certificates a node has is known from the inputs on record.
 */
#ifndef OPERATIONS_BLUEPRINT_CERTIFICATES_H
#define OPERATIONS_BLUEPRINT_CERTIFICATES_H

#include <json-c/json.h>
#include <stdint.h>

#include "core/loader/loader.h"
#include "operations/pki/pki.h"

/* Writes these dates into `resources` (array, wanted ones). *changed: whether one of them is new. If a change of the
 * input would replace the node, the input stays as it is. */
int certificates_date(const struct plugin *provider, struct secrets *secrets, json_object *resources, bool *changed,
                      memories_error **error);

/* The number of the revocation list in the inputs of a resource; 0: they have no list. */
int64_t certificates_list_number(json_object *resource);

/* For a plan in which nodes leave: changes `resources` as their revocation will, so that the plan shows the updates of
 * the other nodes. */
int certificates_expect_revocation(json_object *resources, memories_error **error);
/* For a plan: changes the inputs as another login key will. */
int certificates_expect_login_key(json_object *resources, memories_error **error);

/* In the last round of replacing the certificate authority, puts "new_authority" into a request of `converge`: a
 * topology whose engine has an authority of its own replaces that too. */
int certificates_tell_authority(const struct secrets *secrets, json_object *request);

/* Whether all nodes of `resources` (wanted ones) can get other certificates without being replaced. */
bool certificates_are_changeable(const struct plugin *provider, json_object *resources);

/* Whether nodes of `resources` (wanted ones) get certificates at all. */
bool certificates_are_used(json_object *resources);

/* The time when the first certificate ends, of those that the nodes of `resources` (array, recorded ones) and the
 * client have: in ms since 1970. INT64_MAX: they have none. */
int64_t certificates_end_ms(const struct secrets *secrets, json_object *resources);

/* Puts "certificates" into a deployment's status. When they have ended, this also replaces the message: the nodes can't
 * be reached then, and only need new certificates. */
int certificates_report(const struct secrets *secrets, const char *deployment, json_object *resources,
                        json_object *status, memories_error **error);

#endif
