/* secrets.c - the certificates and tokens of a deployment, see secrets.h */
#include "operations/session/secrets.h"

#include <arpa/inet.h>
#include <string.h>

#include "common/product/sites.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/base/true_clock.h"
#include "core/store/resource.h"
#include "operations/blueprint/certificates.h"
#include "operations/pki/gateway.h"
#include "operations/pki/sites.h"
#include "operations/pki/tokens.h"
#include "operations/session/addresses.h"
#include "operations/session/events.h"
#include "operations/session/recording.h"
#include "operations/session/resources.h"
#include "operations/shared/shared.h"

/* Clients refuse certificates that are much longer. */
#define CERTIFIED_NODES_MAX 100

/* ---- The gateways' certificate ---- */

/* Others' providers may tell a host name. */
static int add_address(json_object *addresses, const char *address)
{
    struct in6_addr parsed;
    bool is_ip = address && (inet_pton(AF_INET, address, &parsed) == 1 || inet_pton(AF_INET6, address, &parsed) == 1);
    return is_ip && !json_has_string(addresses, address) ? json_add_string(addresses, address) : 0;
}

/* A balancer may have a DNS name. */
static bool is_host(const char *text)
{
    return *text && !text[strspn(text, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.:-")];
}

/* Of the first nodes of the spec. New reference; NULL without memory. */
static json_object *list_addresses(json_object *nodes, json_object *resources)
{
    AUTO_JSON json_object *addresses = json_object_new_array(), *outputs = json_object_new_object();
    int failed = !addresses || !outputs;
    json_each_while(resources, resource, !failed) {
        json_object *its = resource_outputs(resource);
        if (resource_node(resource) && json_get(its, "address"))
            failed = json_set(outputs, resource_node(resource), json_ref(its));
    }
    for (size_t i = 0; !failed && i < json_count(nodes) && i < CERTIFIED_NODES_MAX; i++) {
        json_object *its = json_get(outputs, json_get_string(json_object_array_get_idx(nodes, i), "name"));
        failed = add_address(addresses, json_get_string(its, "address")) ||
                 add_address(addresses, json_get_string(its, "private_address"));
    }
    return failed ? NULL : STEAL(addresses);
}

/* Another certificate would replace a swarm's tasks, which these commands promise to leave alone. */
static bool keeps_addresses(const struct session *session)
{
    bool restarts_service = pending_get(session->record, PENDING_RESTART) && !pending_restarts_nodes(session->record);
    return json_get(record_spec(session->record), "services") &&
           (session->options.reason == FOR_SCALE || restarts_service);
}

static int certify_gateways(struct session *session, enum secrets_renewal renewal, memories_error **error)
{
    const char *group = json_get_string(record_own_program(session->record), "name");
    if (!group || !secrets_have_authority(session->secrets))
        return 0;
    AUTO_JSON json_object *resources = session_recorded(session, error);
    if (!resources)
        return MEMORIES_FAILED;
    AUTO_JSON json_object *addresses =
        list_addresses(keeps_addresses(session) ? NULL : record_nodes(session->record), resources);
    const char *balancer = balancer_address(session, resources);
    if (!addresses || (balancer && is_host(balancer) && json_add_string(addresses, balancer)))
        return error_no_memory(error);
    int failed = gateway_prepare(session->secrets, group, addresses, renewal, error);
    return failed ? failed : shared_save_secrets(session->store, error);
}

int session_certify_gateways(struct session *session, memories_error **error)
{
    return certify_gateways(session, RENEW_NOTHING, error);
}

/* ---- The nodes' certificates ---- */

/* Whether there is a client's certificate, or one can be signed. */
static bool has_client(struct session *session)
{
    return secrets_get(session->secrets, "secret:ca/certificate", NULL, NULL) &&
           (!secrets_lack_authority(session->secrets) ||
            secrets_get(session->secrets, "secret:client/key", NULL, NULL));
}

/* Making others in their place would lock us out of nodes that have the old ones, unless all get them at once. */
int session_refuse_lost_secrets(struct session *session, memories_error **error)
{
    AUTO_FREE char *directory = context_secrets_directory(session->context, session->id);
    if (!json_says(record_recovered(session->record), "secrets", "lost") ||
        secrets_rotation(session->secrets) == ROTATION_AT_ONCE || has_client(session))
        return 0;
    error_set(error, MEMORIES_UNSUPPORTED, "the certificates of %s are lost: the deployment was recovered without them",
              session->id);
    error_hint(
        error,
        "copy %s from the machine that created the deployment, or give all nodes new certificates, with downtime: "
        "memories rotate %s --ca",
        directory ? directory : "the secrets", session->id);
    return MEMORIES_UNSUPPORTED;
}

/* With expired certificates, or with those of two authorities, the cluster never gets healthy between turns, so all
 * nodes are updated at once. */
int session_judge_certificates(struct session *session, memories_error **error)
{
    AUTO_JSON json_object *recorded = session_recorded(session, error);
    session->command.certificates_ended = secrets_rotation(session->secrets) == ROTATION_AT_ONCE ||
                                          certificates_end_ms(session->secrets, recorded) <= clock_true_ms();
    return recorded ? 0 : MEMORIES_FAILED;
}

static int record_renewal(struct session *session, json_object *resources, memories_error **error)
{
    AUTO_JSON json_object *changes = json_object_new_object();
    if (session->options.reason != FOR_DEPLOY) /* its inputs only get the fingerprint of the first login key */
        session_say(session, MEMORIES_EVENT_PHASE, "renew", "renewing the nodes' certificates or passwords");
    return record_set_resources(changes, json_ref(resources)) ? error_no_memory(error)
                                                              : session_update(session, STEAL(changes), error);
}

int session_issue_certificates(struct session *session, json_object *spec, json_object *choices,
                               enum secrets_renewal renewal, memories_error **error)
{
    AUTO_JSON json_object *completed = static_ips_choices(session, choices, error);
    int failed = completed ? secrets_prepare_for(session->secrets, spec, completed, renewal, error) : MEMORIES_FAILED;
    return failed ? failed : shared_save_secrets(session->store, error);
}

int session_advance_rotation(struct session *session, memories_error **error)
{
    return FIRST_FAILURE(secrets_rotation_advance(session->secrets, error), shared_save_secrets(session->store, error));
}

int session_prepare_secrets(struct session *session, memories_error **error)
{
    json_object *resources = record_resources(session->record);
    bool renewed = false, rotates = secrets_rotation(session->secrets) == ROTATION_KEYS;
    return FIRST_FAILURE(
        session_refuse_lost_secrets(session, error),
        session_issue_certificates(session, record_spec(session->record), record_choices(session->record),
                                   rotates ? RENEW_ALL : RENEW_NOTHING, error),
        certify_gateways(session, rotates ? RENEW_ALL : RENEW_NOTHING, error),
        rotates ? session_advance_rotation(session, error) : 0,
        certificates_date(session->provider, session->secrets, resources, &renewed, error),
        renewed ? record_renewal(session, resources, error) : 0, session_judge_certificates(session, error));
}

/* A key that several nodes share does not count. Nor does that of a replaced node, if it only proves a server. */
static bool leaves_valid_key(const struct session *session, const char *node)
{
    AUTO_FREE char *reference = text_format("secret:node/%s/certificate", node);
    struct validity validity;
    return reference && secrets_validity(session->secrets, reference, &validity) && !validity.is_revoked &&
           validity.dates.until_ms > clock_true_ms() &&
           (validity.is_client || !json_find(record_nodes(session->record), "name", node));
}

void session_warn_of_valid_keys(struct session *session, json_object *nodes)
{
    bool has_valid = false;
    json_each_member(nodes, name, unused)
        has_valid = has_valid || leaves_valid_key(session, name);
    if (has_valid && certificates_are_used(record_resources(session->record)))
        session_printf(session, MEMORIES_EVENT_WARNING, "note",
                       "anyone who has a copy of a removed machine's key can use it until you run: memories rotate "
                       "%s --ca",
                       session->id);
}

/* ---- The tokens ---- */

int session_drop_revoked_tokens(struct session *session, memories_error **error)
{
    int failed = tokens_keep_only(secrets_directory(session->secrets), tokens_of(record_spec(session->record)), error);
    return failed ? failed : shared_save_secrets(session->store, error);
}

/* ---- The values ---- */

/* What is not on this machine is left out. */
static int add_value(json_object *values, struct secrets *secrets, const char *key, const char *reference)
{
    const char *text = secrets_get(secrets, reference, NULL, NULL);
    return text ? json_set_string(values, key, text) : 0;
}

static int add_pem(json_object *values, struct secrets *secrets, const char *key, const char *holder)
{
    AUTO_FREE char *first = text_format("secret:%s/certificate", holder),
                   *second = text_format("secret:%s/key", holder);
    if (!first || !second)
        return MEMORIES_NO_MEMORY;
    const char *certificate = secrets_get(secrets, first, NULL, NULL);
    const char *private_key = secrets_get(secrets, second, NULL, NULL);
    if (!certificate || !private_key)
        return 0;
    return json_set_format(values, key, "%s%s", certificate, private_key);
}

static int add_sites(json_object *values, struct secrets *secrets, json_object *orders)
{
    static const char *const shared[] = { SITES_ACCOUNT_KEY, SITES_THUMBPRINT, SITES_PEER_KEY };
    int failed = add_pem(values, secrets, SITES_DEFAULT_CERTIFICATE, SITES_HOLDER);
    for (size_t i = 0; !failed && i < ARRAY_COUNT(shared); i++)
        failed = add_value(values, secrets, shared[i], shared[i]);
    json_each_while(orders, order, !failed) {
        const char *id = json_get_string(order, "id");
        AUTO_FREE char *key = text_format(SITES_KEY_FORMAT, id), *request = text_format(SITES_REQUEST_FORMAT, id);
        failed =
            !key || !request || add_value(values, secrets, key, key) || add_value(values, secrets, request, request);
    }
    return failed;
}

static int add_gateway(json_object *values, struct secrets *secrets, const char *group)
{
    AUTO_FREE char *holder = text_format("group/%s", group);
    AUTO_FREE char *certificate = text_format("secret:group/%s/certificate", group);
    AUTO_FREE char *key = text_format("secret:group/%s/key", group);
    return !holder || !certificate || !key || add_value(values, secrets, "secret:gateway/certificate", certificate) ||
           add_value(values, secrets, "secret:gateway/key", key) ||
           add_pem(values, secrets, "secret:gateway/pem", holder);
}

json_object *session_secret_values(struct session *session, json_object *record)
{
    json_object *recorded = record_secrets(record), *tokens = tokens_of(record_spec(record));
    const char *group = json_get_string(record_own_program(record), "name");
    struct secrets *secrets = session->secrets;
    AUTO_JSON json_object *values = recorded ? json_copy(recorded) : json_object_new_object();
    if (sites_in(record_spec(record)) && add_sites(values, secrets, sites_orders_in(record_spec(record))))
        return NULL;
    if (!values || !tokens)
        return STEAL(values);
    int failed = add_value(values, secrets, SECRET_DIGESTS, SECRET_DIGESTS) ||
                 add_value(values, secrets, "secret:gateway/authority", "secret:ca/certificate") ||
                 (group && add_gateway(values, secrets, group));
    json_each_string_while(tokens, token, !failed) {
        AUTO_FREE char *reference = text_format(SECRET_TOKEN "%s", token);
        failed = !reference || add_value(values, secrets, reference, reference);
    }
    return failed ? NULL : STEAL(values);
}
