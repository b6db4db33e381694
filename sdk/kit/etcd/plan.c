/* plan.c - a member of etcd in a node's bootstrap, see memories/kit/etcd.h */
#include <inttypes.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/product/packages.h"
#include "sdk/kit/etcd/cluster.h"
#include "sdk/kit/etcd/guard.h"

/* A leader that ends and starts again at once may win the election that its end has caused, or disturb it. The others
 * elect a leader within 2.6 s (etcd's default timers), so a member is started again after that. Two members can't elect
 * a leader when one has ended: there it is started at once. */
#define RESTART_DELAY_MS 3000
#define ELECTING_MEMBERS 3
/* When all members are stopped, the last leader looks for a successor for seven seconds. It is killed earlier, which
 * does no harm to etcd's log. */
#define STOP_TIMEOUT_MS 2000

#define REVOCATIONS_PEM "%c/tls/revoked.crl"
#define REVOCATIONS_DER "%d/revoked.der"
#define KEY_COPY "%c/tls/etcd.key"

/* Members have left, and the others are to refuse their certificates. */
static bool revokes(const struct spec *spec)
{
    return json_get_bool(spec->request, "revokes", false);
}

/* The names of the members at the time when this one was added; NULL for a founder. */
static json_object *joined_with(const struct spec *spec, const char *name)
{
    return json_get_array(json_get_object(spec->request, "joined"), name);
}

/* "node1=https://%{node1}:2380,…", where the core replaces the specifiers by addresses. etcd reads this option only
 * when a member starts for the first time. So it names the members of that time: it does not change when others are
 * added, and no member has to be restarted. */
static const char *make_initial_cluster(const struct spec *spec, const struct spec_etcd *etcd, size_t index)
{
    json_object *joined = joined_with(spec, etcd->names[index]);
    json_object *present = joined ? joined : json_get_array(spec->request, "founders");
    const char *cluster = "";
    for (size_t i = 0; cluster && i < etcd->count; i++) {
        if (present && !json_has_string(present, etcd->names[i]))
            continue;
        cluster = plugin_format(spec->call, "%s%s%s=https://%%{%s}:%d", cluster, *cluster ? "," : "", etcd->names[i],
                                etcd->names[i], etcd->peer_port);
    }
    return cluster;
}

/* Files of a bootstrap are text, but etcd reads revocation lists only in DER from 3.6 on. So a shell converts the list
 * and then becomes etcd. */
static void add_conversion(struct spec *spec, json_object *command)
{
    static const char script[] =
        "grep -v ^- \"$1\" | base64 -d >\"$2.new\" && mv -f \"$2.new\" \"$2\" && shift 2 && exec \"$@\"";
    static const char *const words[] = { "sh", "-c", script, "sh", REVOCATIONS_PEM, REVOCATIONS_DER };
    for (size_t i = 0; i < ARRAY_COUNT(words); i++)
        spec->failed |= json_add_string(command, words[i]);
}

static void add_command(struct spec *spec, json_object *service, const struct spec_etcd *etcd, size_t index)
{
    struct memories_call *call = spec->call;
    const char *client_url = plugin_format(call, "https://%%a:%d", etcd->client_port);
    const char *peer_url = plugin_format(call, "https://%%a:%d", etcd->peer_port);
    int heartbeat_ms = etcd->heartbeat_interval_ms ? etcd->heartbeat_interval_ms : ETCD_HEARTBEAT_INTERVAL_MS;
    int election_ms = etcd->election_timeout_ms ? etcd->election_timeout_ms : ETCD_ELECTION_TIMEOUT_MS;
    const struct {
        const char *name, *value;
    } options[] = {
        { "--name", etcd->names[index] },
        { "--data-dir", "%d/etcd" },
        { "--listen-client-urls", client_url },
        { "--advertise-client-urls", plugin_format(call, "https://%%r:%d", etcd->client_port) },
        { "--listen-peer-urls", peer_url },
        { "--initial-advertise-peer-urls", peer_url },
        { "--initial-cluster", make_initial_cluster(spec, etcd, index) },
        { "--initial-cluster-state", joined_with(spec, etcd->names[index]) ? "existing" : "new" },
        { "--initial-cluster-token", spec->deployment },
        { "--heartbeat-interval", plugin_format(call, "%d", heartbeat_ms) },
        { "--election-timeout", plugin_format(call, "%d", election_ms) },
        { "--trusted-ca-file", SPEC_ETCD_AUTHORITY },
        { "--cert-file", SPEC_ETCD_CERTIFICATE },
        { "--key-file", etcd->key_service ? KEY_COPY : SPEC_ETCD_KEY },
        { "--peer-trusted-ca-file", SPEC_ETCD_AUTHORITY },
        { "--peer-cert-file", SPEC_ETCD_CERTIFICATE },
        { "--peer-key-file", etcd->key_service ? KEY_COPY : SPEC_ETCD_KEY },
        { "--logger", "zap" },
        { "--log-outputs", "stderr" },
        { "--log-level", spec_log_level(spec) },
    };
    json_object *command = json_set_new_array(service, "command");
    if (!etcd->is_unguarded)
        guard_add_check(spec, command);
    if (revokes(spec))
        add_conversion(spec, command);
    spec->failed |= json_add_string(command, "etcd");
    for (size_t i = 0; i < ARRAY_COUNT(options); i++)
        SPEC_ADD_WORDS(spec, command, options[i].name, options[i].value);
    if (etcd->compact_after_s)
        SPEC_ADD_WORDS(spec, command, "--auto-compaction-retention",
                       plugin_format(call, "%" PRId64 "s", etcd->compact_after_s));
    if (etcd->quota_mib && etcd->quota_mib != ETCD_QUOTA_MIB)
        SPEC_ADD_WORDS(spec, command, "--quota-backend-bytes", plugin_format(call, "%" PRId64, etcd->quota_mib << 20));
    if (!etcd->is_unguarded) /* the default from 3.5 on. A member without it answers pre-votes too. */
        spec->failed |= json_add_string(command, "--pre-vote");
    spec->failed |= json_add_string(command, "--client-cert-auth");
    spec->failed |= json_add_string(command, "--peer-client-cert-auth");
    if (revokes(spec)) {
        SPEC_ADD_WORDS(spec, command, "--client-crl-file", REVOCATIONS_DER);
        SPEC_ADD_WORDS(spec, command, "--peer-crl-file", REVOCATIONS_DER);
    }
}

static json_object *add_file(struct spec *spec, json_object *files, const char *path, const char *secret)
{
    json_object *file = json_add_new_object(files);
    spec->failed |= json_set_string(file, "path", path);
    spec->failed |= secret ? json_set_string(file, "secret", secret) : MEMORIES_NO_MEMORY;
    spec->failed |= json_set_string(file, "mode", "0600");
    return file;
}

/* service: that which alone may read it; or NULL. */
static void add_key(struct spec *spec, json_object *files, const char *path, const char *node, const char *service)
{
    json_object *file = add_file(spec, files, path, plugin_format(spec->call, "secret:node/%s/key", node));
    spec->failed |= json_set_optional_string(file, "service", service);
}

static void add_files(struct spec *spec, json_object *files, const struct spec_etcd *etcd, const char *name)
{
    add_file(spec, files, SPEC_ETCD_AUTHORITY, "secret:ca/certificate");
    add_file(spec, files, SPEC_ETCD_CERTIFICATE, plugin_format(spec->call, "secret:node/%s/certificate", name));
    add_key(spec, files, SPEC_ETCD_KEY, name, etcd->key_service);
    if (etcd->key_service)
        add_key(spec, files, KEY_COPY, name, "etcd");
    if (revokes(spec))
        add_file(spec, files, REVOCATIONS_PEM, "secret:ca/revocations");
}

static void add_service(struct spec *spec, json_object *service, const struct spec_etcd *etcd, size_t index)
{
    spec->failed |= json_set_string(service, "name", "etcd");
    add_command(spec, service, etcd, index);
    spec->failed |= json_set_string(service, "restart", "always");
    spec_set_user(spec, service, etcd->account);
    spec->failed |= json_set_int(service, "start_delay_ms", ETCD_START_GAP_MS * (int64_t)index);
    if (etcd->count >= ELECTING_MEMBERS)
        spec->failed |= json_set_int(service, "restart_delay_ms", RESTART_DELAY_MS);
    spec->failed |= json_set_int(service, "stop_timeout_ms", STOP_TIMEOUT_MS);
}

void spec_add_etcd(struct spec *spec, json_object *bootstrap, const struct spec_etcd *etcd, size_t index)
{
    spec_add_data(spec, "%d/etcd");
    spec->failed |= !packages_add(bootstrap, "etcd-server", "etcd");
    add_files(spec, json_ensure_array(bootstrap, "files"), etcd, etcd->names[index]);
    if (!etcd->is_unguarded)
        guard_add_permit(spec, bootstrap);
    add_service(spec, json_add_new_object(json_ensure_array(bootstrap, "services")), etcd, index);
    json_object *ports = json_ensure_array(bootstrap, "ports");
    spec->failed |= json_add(ports, json_object_new_int(etcd->client_port));
    spec->failed |= json_add(ports, json_object_new_int(etcd->peer_port));
}

json_object *spec_set_etcd_rollout(struct spec *spec)
{
    /* One member at a time is updated, so that a majority always runs. It keeps its data, without which it could not
     * rejoin. */
    json_object *rollout = json_set_new_object(spec->document, "rollout");
    spec->failed |= json_set_int(rollout, "max_unavailable", 1);
    /* While one new member replays the cluster's history, it may tell another one the identity of a removed member. */
    spec->failed |= json_fill(rollout, JSON_INT("max_joining", 1), JSON_BOOL("replace", false));
    return rollout;
}
