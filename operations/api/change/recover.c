/*
 * recover.c - deployments that are there and have no record here
 *
 * A provider marks what it creates with deployment and key, and discovers it by these marks. The configuration tells
 * which resources there must be: each is looked for, and recorded as it was found. Nothing is created or changed.
 *
 * Certificates can't all be recovered: those of the nodes may be found on the nodes, but the authority's key never
 * leaves the machine that deployed. Without it everything works that needs no new certificate, until memories_rotate
 * gives all nodes those of another authority.
 */
#include <string.h>
#include <time.h>

#include "common/base/clock.h"
#include "core/base/argument.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/engine/adopt.h"
#include "core/store/resource.h"
#include "operations/api/export.h"
#include "operations/api/outcome.h"
#include "operations/blueprint/certificates.h"
#include "operations/blueprint/login_plan.h"
#include "operations/bootstrap/explicit.h"
#include "operations/bootstrap/notes.h"
#include "operations/change/recovered_passwords.h"
#include "operations/config/config.h"
#include "operations/packing/packing.h"
#include "operations/pki/login_key.h"
#include "operations/preview/version_changes.h"
#include "operations/realize/assess.h"
#include "operations/record/defaults.h"
#include "operations/record/find.h"
#include "operations/record/register.h"
#include "operations/session/discover.h"
#include "operations/session/events.h"
#include "operations/session/resources.h"
#include "operations/shared/shared.h"
#include "operations/uses/uses.h"

/* ---- Finding the resources ---- */

struct recovery {
    struct session *session;
    const memories_config *config;
    struct blueprint blueprint;
    json_object *adopted;      /* the resources that were found, in the form of store.h */
    uint32_t generation_floor; /* with which they were adopted */
    bool is_whole;             /* all resources exist */
    size_t differences;        /* inputs that are not what the blueprint says */
    const char *secrets_known; /* see recover_secrets */
    memories_error **error;
};

static void recovery_clear(struct recovery *recovery)
{
    blueprint_clear(&recovery->blueprint);
    json_object_put(recovery->adopted);
}

static int note(struct recovery *recovery, const char *where, char *text)
{
    AUTO_FREE char *owned = text;
    return notes_add(recovery->blueprint.notes, where, owned) ? error_no_memory(recovery->error) : 0;
}

static int refuse_wrong(memories_context *context, const char *id, const memories_config *config,
                        memories_error **error)
{
    struct store *store = context_store(context, error);
    AUTO_JSON json_object *record = store ? find_record(context, id, NULL) : NULL;
    AUTO_FREE char *prefix = text_format("%s-%s-", config->topology, config->provider);
    if (!store)
        return MEMORIES_FAILED;
    if (record && !strcmp(record_id(record), id)) {
        error_set(error, MEMORIES_CONFLICT,
                  "the deployment %s is already recorded in the state directory, so it needs no recovery", id);
        error_hint(error, "inspect the deployment with: memories show %s", id);
        return MEMORIES_CONFLICT;
    }
    if (!prefix)
        return error_no_memory(error);
    /* directories are named after the id, which may come from a tag that somebody else has set */
    const char *stamp = text_after(id, prefix);
    if (stamp && *stamp && !stamp[strspn(stamp, "0123456789-")])
        return 0;
    error_set(error, MEMORIES_INVALID,
              "%s does not match the configuration, which specifies topology %s on provider %s", id, config->topology,
              config->provider);
    config_name_file(config, error);
    error_hint(error, "specify the full deployment id, and the configuration that it was deployed with");
    return MEMORIES_INVALID;
}

static int require_found(const struct recovery *recovery, json_object *answer)
{
    const struct session *session = recovery->session;
    if (!json_count(json_get_array(answer, "resources"))) {
        const char *place = json_get_string(answer, "place");
        error_set(recovery->error, MEMORIES_NOT_FOUND, "provider %s has no resources of %s%s%s",
                  session->provider->name, session->id, place ? " in " : "", place ? place : "");
        error_hint(recovery->error, "%slist the existing deployments with: memories recover --provider %s",
                   place ? "try another location (such as another region), or " : "", session->provider->name);
        return MEMORIES_NOT_FOUND;
    }
    if (!session->provider->ops.provider.prepare || json_get_object(answer, "choices"))
        return 0;
    return error_with_hint(
        recovery->error, MEMORIES_UNSUPPORTED, "restore memories' state directory from a backup",
        "provider %s can find the resources of %s, but can't determine the settings that were chosen "
        "when those resources were created",
        session->provider->name, session->id);
}

/* All values have to be given: with other values the programs could not read their own data. */
static int require_secrets(struct recovery *recovery)
{
    json_each_member(recovery->blueprint.secrets, name, value) {
        if (!uses_is_own_secret(name) || json_get(recovery->config->secrets, name))
            continue;
        error_set(recovery->error, MEMORIES_INVALID, "the value of the secret %s is no longer stored", name);
        error_hint(recovery->error, "provide the value that the programs currently use: --secret %s=FILE", name);
        return MEMORIES_INVALID;
    }
    return 0;
}

/* Finds the resources that the configuration leads to, with the choices that the provider can still see. */
static int find(struct recovery *recovery)
{
    struct session *session = recovery->session;
    AUTO_JSON json_object *answer =
        provider_discover(session->provider, session->instance, &session->environment, NULL, recovery->error);
    int failed = answer ? require_found(recovery, answer) : MEMORIES_FAILED;
    if (!failed)
        failed = FIRST_FAILURE(
            blueprint_begin(session->context, session->topology, session->provider, &session->environment,
                            recovery->config, NULL, &recovery->blueprint, recovery->error),
            uses_read(&recovery->blueprint, session->context, session->name, recovery->config, recovery->error),
            blueprint_plan_request(&session->environment, recovery->config, &recovery->blueprint, recovery->error),
            require_secrets(recovery),
            blueprint_lower(session->provider, session->instance, &session->environment,
                            json_get_object(answer, "choices"), &recovery->blueprint, recovery->error));
    if (failed)
        return failed;

    /* The time in seconds is larger than any earlier generation, so no old token is used again. */
    struct engine engine = session_engine(session);
    engine.generation_floor = (uint32_t)(clock_now_ms() / 1000);
    recovery->generation_floor = engine.generation_floor;
    recovery->adopted =
        engine_adopt(&engine, recovery->blueprint.resources, json_get_array(answer, "resources"), recovery->error);
    return recovery->adopted ? 0 : MEMORIES_FAILED;
}

/* Adds a note for each of `resources` that is not in `others`. The deployment's id is put between `before` and `after`.
 * *count: how many there are. */
static int note_others(struct recovery *recovery, json_object *resources, json_object *others, const char *before,
                       const char *after, size_t *count)
{
    AUTO_JSON json_object *keys = json_name_set(others, "key");
    AUTO_JSON json_object *noted = keys ? json_except(resources, "key", keys) : NULL;
    int failed = noted ? 0 : error_no_memory(recovery->error);
    *count = json_count(noted);
    for (size_t i = 0; !failed && i < *count; i++)
        failed = note(recovery, json_get_string(json_at(noted, i), "key"),
                      text_format("%s%s%s", before, recovery->session->id, after));
    return failed;
}

static int note_missing_and_more(struct recovery *recovery)
{
    json_object *wanted = recovery->blueprint.resources, *there = recovery->adopted;
    size_t missing = 0, more;
    int failed = note_others(recovery, wanted, there, "does not exist: memories resume ", " creates it", &missing);
    recovery->is_whole = !missing;
    return failed ? failed
                  : note_others(recovery, there, wanted, "is not in the configuration: memories update ",
                                " FILE would remove it", &more);
}

/* Inputs that differ from the configuration are recorded as unknown, so that a plan shows them. */
static int note_changed(struct recovery *recovery, json_object *resource, json_object *names)
{
    const char *key = resource_key(resource);
    json_object *inputs = json_copy(resource_inputs(resource));
    int failed = inputs ? json_set(resource, "inputs", inputs) : MEMORIES_NO_MEMORY;
    json_each_string_while(names, name, !failed)
        failed = json_set(inputs, name, NULL) ||
                 note(recovery, key,
                      text_format("%s differs from the configuration: memories update %s FILE would change it", name,
                                  recovery->session->id));
    return failed ? error_no_memory(recovery->error) : 0;
}

/* ---- Certificates ---- */

/* Whether an existing node has certificates. If none has, new ones can be made. */
static bool has_secrets(const struct recovery *recovery)
{
    json_each(json_get_array(recovery->blueprint.spec, "nodes"), node)
        json_each(json_get_array(json_get_object(node, "bootstrap"), "files"), file)
            if (json_get_string(file, "secret") && json_find(recovery->adopted, "node", json_get_string(node, "name")))
                return true;
    return false;
}

/* Uses a node's certificate for the client, if it is valid for both sides of TLS: those of etcd's members are, and
 * those of a swarm's managers that an earlier version has deployed. */
static int borrow_client(struct recovery *recovery)
{
    struct secrets *secrets = recovery->session->secrets;
    json_each(json_get_array(recovery->blueprint.spec, "nodes"), node) {
        const char *name = json_get_string(node, "name");
        AUTO_FREE char *certificate = text_format("secret:node/%s/certificate", name);
        AUTO_FREE char *key = text_format("secret:node/%s/key", name);
        if (!certificate || !key)
            return error_no_memory(recovery->error);
        struct validity validity;
        bool is_client = secrets_validity(secrets, certificate, &validity) && validity.is_client;
        const char *certificate_text = is_client ? secrets_get(secrets, certificate, NULL, NULL) : NULL;
        const char *key_text = certificate_text ? secrets_get(secrets, key, NULL, NULL) : NULL;
        if (!key_text)
            continue;
        int failed = secrets_put(secrets, "secret:client/certificate", certificate_text, recovery->error);
        return failed ? failed : secrets_put(secrets, "secret:client/key", key_text, recovery->error);
    }
    return 0;
}

/* *known: "whole", "borrowed" (without the authority's key), "lost", or "none" (there are none yet). */
static int recover_secrets(struct recovery *recovery, json_object *found, const char **known)
{
    struct session *session = recovery->session;
    *known = "none";
    int failed = 0;
    json_each_member(found, reference, text)
        failed = FIRST_FAILURE(failed,
                               secrets_put(session->secrets, reference, json_object_get_string(text), recovery->error));
    if (!failed && login_key_is_lost(session->secrets))
        failed = note(recovery, "login key",
                      text_format("is lost, but backup, restore, run, exec and logs require it: memories update %s "
                                  "gives the nodes a new key, with a restart that keeps their data",
                                  session->id));
    if (failed || !has_secrets(recovery))
        return failed;
    AUTO_FREE char *directory = context_secrets_directory(session->context, session->id);
    bool has_authority = secrets_get(session->secrets, "secret:ca/certificate", NULL, NULL) != NULL;
    bool borrows = has_authority && secrets_lack_authority(session->secrets);
    failed = borrows ? borrow_client(recovery) : 0;
    if (failed)
        return failed;
    if (!has_authority || (borrows && !secrets_get(session->secrets, "secret:client/key", NULL, NULL))) {
        *known = "lost";
        return note(
            recovery, "certificates",
            text_format("are lost, so this machine can't communicate with the nodes: show, stop, metrics%s and "
                        "delete still work; for other commands, copy %s from the machine that created the "
                        "deployment, or give all nodes new certificates, with downtime: memories rotate %s --ca",
                        login_key_is_lost(session->secrets) ? "" : ", logs", directory ? directory : "the secrets",
                        session->id));
    }
    *known = borrows ? "borrowed" : "whole";
    if (!borrows)
        return 0;
    return note(
        recovery, "certificates",
        text_format("were found on the nodes, but the key of their certificate authority is lost: no node that needs "
                    "its own certificate can be added or replaced until you copy ca.key to %s from the machine that "
                    "created the deployment, or replace the certificate authority, with downtime: memories rotate %s "
                    "--ca",
                    directory ? directory : "the secrets", session->id));
}

static json_object *ask_about_adopted(struct recovery *recovery)
{
    struct session *session = recovery->session;
    return provider_discover(session->provider, session->instance, &session->environment, recovery->adopted,
                             recovery->error);
}

/* Certificates that were found may have replaced others: that is known only now, and is not a difference. */
static int date_certificates(struct recovery *recovery, bool *dated)
{
    struct session *session = recovery->session;
    bool ignored;
    int failed = certificates_date(session->provider, session->secrets, recovery->adopted, dated, recovery->error);
    return failed ? failed
                  : certificates_date(session->provider, session->secrets, recovery->blueprint.resources, &ignored,
                                      recovery->error);
}

/* What the provider sees of the adopted resources that differs, and the secrets on them. */
static int compare(struct recovery *recovery)
{
    bool dated = false;
    AUTO_JSON json_object *answer = ask_about_adopted(recovery);
    int failed = answer ? recover_secrets(recovery, json_get_object(answer, "secrets"), &recovery->secrets_known)
                        : MEMORIES_FAILED;
    if (!failed)
        failed = date_certificates(recovery, &dated);
    if (!failed && dated) {
        json_replace(&answer, ask_about_adopted(recovery));
        failed = answer ? 0 : MEMORIES_FAILED;
    }
    json_object *changed = json_get_object(answer, "changed");
    json_each_while(recovery->adopted, resource, !failed) {
        json_object *names = json_get_array(changed, resource_key(resource));
        failed = names ? note_changed(recovery, resource, names) : 0;
        recovery->differences += json_count(names);
    }
    return failed ? failed : note_missing_and_more(recovery);
}

/* ---- The topology's defaults and revision that it was created with ---- */

static int examine(struct recovery *recovery)
{
    return FIRST_FAILURE(find(recovery), compare(recovery));
}

/* Replaces *best if less differs with this earlier spec, which it takes, or if it is certain. NULL: there was no memory
 * for it. */
static int try_earlier(struct recovery *best, json_object *earlier, bool is_certain)
{
    struct recovery other = { .session = best->session,
                              .config = best->config,
                              .blueprint = { .reason = best->blueprint.reason, .earlier = earlier },
                              .error = best->error };
    int failed = earlier ? examine(&other) : error_no_memory(best->error);
    bool is_better = !failed && (is_certain || other.differences < best->differences);
    recovery_clear(is_better ? best : &other);
    if (is_better)
        *best = other;
    return failed;
}

static json_object *spec_with_defaults(json_object *spec, json_object *defaults)
{
    return json_build(JSON_REF("defaults", defaults), JSON_INT("revision", json_get_int(spec, "revision", 0)),
                      JSON_BOOL(LOGIN_KEY, login_is_planned(spec)));
}

/* Nodes that exist tell whether the deployment has a login key, whatever a new one would get. */
static int find_login_key(struct recovery *recovery)
{
    json_object *spec = recovery->blueprint.spec;
    bool has_key = secrets_get(recovery->session->secrets, SECRET_LOGIN, NULL, NULL);
    if (has_key == login_is_planned(spec) || !json_find_having(recovery->adopted, "node"))
        return 0;
    AUTO_JSON json_object *earlier = spec_with_defaults(spec, json_get(spec, "defaults"));
    return try_earlier(recovery, json_set_bool(earlier, LOGIN_KEY, has_key) ? NULL : STEAL(earlier), true);
}

static int try_former_revision(struct recovery *recovery)
{
    json_object *spec = recovery->blueprint.spec;
    int64_t revision = json_get_int(spec, "revision", 0);
    if (!recovery->differences || !revision)
        return 0;
    AUTO_JSON json_object *earlier = spec_with_defaults(spec, json_get(spec, "defaults"));
    return try_earlier(recovery, json_set_int(earlier, "revision", revision - 1) ? NULL : STEAL(earlier), false);
}

/* Only the lost record has named them and the revision, and told whether the bootstraps are explicit. With others, the
 * next command would change the nodes. */
static int find_setup(struct recovery *recovery)
{
    AUTO_JSON json_object *former = json_ref(json_get_array(recovery->blueprint.spec, "former_defaults"));
    int failed = find_login_key(recovery);
    for (size_t i = 0; !failed && recovery->differences && i < json_count(former); i++)
        failed = try_earlier(recovery, spec_with_defaults(recovery->blueprint.spec, json_at(former, i)), false);
    if (!failed)
        failed = try_former_revision(recovery);
    if (!failed && recovery->differences && explicit_has_any(recovery->blueprint.spec))
        failed = try_earlier(recovery, explicit_without(recovery->blueprint.spec), false);
    return failed;
}

/* ---- The key `defaults`, if the configuration lacks it ---- */

/* How badly a design fits what exists. */
static size_t count_misfits(const struct recovery *recovery)
{
    bool has_login_key = secrets_get(recovery->session->secrets, SECRET_LOGIN, NULL, NULL);
    bool lacks_login_key =
        login_is_planned(recovery->blueprint.spec) && !has_login_key && json_find_having(recovery->adopted, "node");
    return recovery->differences + lacks_login_key;
}

/* SIZE_MAX if the configuration can't be designed with these defaults. */
static size_t count_misfits_with(const struct recovery *recovery, enum defaults defaults)
{
    memories_config config = *recovery->config;
    config.defaults = defaults;
    AUTO_ERROR memories_error *problem = NULL;
    struct recovery trial = {
        .session = recovery->session, .config = &config, .blueprint.reason = "recover", .error = &problem
    };

    size_t count = examine(&trial) ? SIZE_MAX : count_misfits(&trial);
    recovery_clear(&trial);
    return count;
}

static bool has_data_disks(const struct recovery *recovery)
{
    json_each_member(choice_nodes(recovery->blueprint.choices), name, choice)
        if (json_get_bool(choice, "data_disk", false))
            return true;
    return false;
}

/* Other defaults than the assumed ones, if the resources fit those better; or DEFAULTS_UNKNOWN. */
static enum defaults find_better_defaults(const struct recovery *recovery)
{
    const struct session *session = recovery->session;
    if (recovery->config->defaults != DEFAULTS_UNKNOWN)
        return DEFAULTS_UNKNOWN;

    enum defaults assumed = defaults_stored(recovery->blueprint.spec), best = DEFAULTS_UNKNOWN;
    size_t fewest = count_misfits(recovery);
    for (enum defaults other = DEFAULTS_1_0; fewest && other < DEFAULTS_COUNT; other++) {
        if (!version_changes_matter(session, &recovery->blueprint, assumed, other))
            continue;
        if (has_data_disks(recovery) && !defaults_have(other, RULE_DATA_DISKS))
            continue;

        size_t count = count_misfits_with(recovery, other);
        if (count < fewest) {
            fewest = count;
            best = other;
        }
    }
    return best;
}

/* Most rules leave no trace that a provider reports. */
static void report_assumed_defaults(const struct recovery *recovery)
{
    struct session *session = recovery->session;
    if (recovery->config->defaults != DEFAULTS_UNKNOWN)
        return;
    if (!version_changes_matter(session, &recovery->blueprint, DEFAULTS_1_0, defaults_parse(DEFAULTS_NEWEST)))
        return;
    session_printf(session, MEMORIES_EVENT_WARNING, "note",
                   "the setting defaults: \"%s\" is assumed for this deployment. If the deployment used another "
                   "version of the default settings, such as \"1.0\" from memories 1.0.0, set `defaults` in the "
                   "configuration file, and before any other change run: memories update %s FILE",
                   defaults_text(DEFAULTS_IMPLICIT), session->id);
}

static void warn_of_previous_secrets(struct session *session)
{
    if (register_complete_since_ms(session->record))
        session_say(session, MEMORIES_EVENT_WARNING, "note",
                    "previous values of secrets can't be recovered, so older log lines may show them unmasked. "
                    "Files that contain such a value may also be uploaded to the nodes, unless this state "
                    "directory can still recognize the value by its stored fingerprint");
}

/* ---- The record ---- */

/* The time in an id such as "…-20260225-123456" or "…-20260225-123456-2"; the present time if there is none. */
static int64_t created_at(const char *id, const memories_config *config)
{
    const char *stamp = id + strlen(config->topology) + 1 + strlen(config->provider) + 1;
    struct tm parts = { 0 };
    return strptime(stamp, "%Y%m%d-%H%M%S", &parts) ? (int64_t)timegm(&parts) * 1000 : clock_now_ms();
}

static bool is_stopped(const struct recovery *recovery)
{
    size_t nodes = 0, stopped = 0;
    json_each(recovery->adopted, resource) {
        bool is_node = resource_node(resource);
        nodes += is_node;
        stopped += is_node && resource_state(resource) == RESOURCE_STOPPED;
    }
    return nodes && stopped == nodes;
}

static json_object *new_record(const struct recovery *recovery)
{
    const struct session *session = recovery->session;
    const char *goal = is_stopped(recovery) ? "stopped" : "running";
    AUTO_JSON json_object *record = blueprint_new_record(&recovery->blueprint, session->id, recovery->config,
                                                         recovery->is_whole ? goal : "interrupted");
    json_object *recovered = json_object_new_object();
    if (record_set_recovered(record, recovered) || json_set_int(recovered, "at_ms", clock_now_ms()) ||
        json_set_int(recovered, "generation", recovery->generation_floor) ||
        json_set_string(recovered, "secrets", recovery->secrets_known) || record_set_goal(record, goal) ||
        record_set_created_at_ms(record, created_at(session->id, recovery->config)) ||
        (!record_config(record) && record_set_config(record, json_object_new_object())))
        return NULL;
    return STEAL(record);
}

static int recover(struct recovery *recovery)
{
    struct session *session = recovery->session;
    int failed = find_setup(recovery);
    if (failed)
        return failed;
    session->record = new_record(recovery);
    if (!session->record)
        return error_no_memory(recovery->error);
    failed = FIRST_FAILURE(recovered_passwords_note(session, recovery->adopted, recovery->error),
                           shared_place_new(session->context, session->record, &session->store, recovery->error));
    AUTO_JSON json_object *keys = NULL;
    if (!failed && store_is_shared(session->store) &&
        !(keys = shared_secrets_read(session->context, session->id, recovery->error)))
        return MEMORIES_FAILED;
    if (!failed)
        failed = store_deployment_adopt(session->store, session->record, recovery->adopted, keys, recovery->error);
    if (!failed)
        session_audit(session, "recover", json_ref(record_recovered(session->record)));
    return failed;
}

/* *detected: the defaults that an earlier attempt has found, or DEFAULTS_UNKNOWN. An attempt that finds other defaults
 * than it has packed the files with sets them, and returns NULL without an error. */
static memories_deployment *attempt(memories_context *context, const char *id, const memories_config *given,
                                    enum defaults *detected, memories_error **error)
{
    PACKING(context, PACK_TO_KEEP);
    packing_remember_secrets(context, given);
    AUTO_CONFIG memories_config *config = config_copy(given, error);
    if (!config || environment_require_chosen(config, error))
        return NULL;
    if (argument_given(id, "id", error) || config_settle_pair(config, error) ||
        refuse_wrong(context, id, config, error) ||
        context_settle_typed(context, config, config->topology, config->provider, error) ||
        export_fill(context, config, error) || defaults_choose(context, config, NULL, error))
        return NULL;
    if (*detected != DEFAULTS_UNKNOWN)
        config->defaults = *detected;
    if (packing_replace_paths(context, config, config->topology, config->provider, NULL, error))
        return NULL;

    AUTO_SESSION struct session *session =
        session_new(context, id, config->name, config->topology, config->provider, config->config, error);
    __attribute__((cleanup(recovery_clear))) struct recovery recovery = {
        .session = session, .config = config, .error = error, .blueprint.reason = "recover"
    };
    if (!session || examine(&recovery))
        return NULL;

    if (*detected == DEFAULTS_UNKNOWN && (*detected = find_better_defaults(&recovery)) != DEFAULTS_UNKNOWN) {
        session_printf(session, MEMORIES_EVENT_WARNING, "note",
                       "the resources match defaults: \"%s\" (a different version of the default settings), so the "
                       "configuration is read again with that version",
                       defaults_text(*detected));
        return NULL;
    }
    if (recover(&recovery))
        return NULL;

    session_say_notes(session, recovery.blueprint.notes);
    report_assumed_defaults(&recovery);
    warn_of_previous_secrets(session);

    AUTO_SESSION struct session *stored = session_find(context, session->id, NULL);
    if (stored && !assess_adopted(stored, NULL) && record_set_status(session->record, record_status(stored->record)))
        return error_null(error);
    return outcome_of(session->record, error);
}

memories_deployment *memories_recover(memories_context *context, const char *id, const memories_config *given,
                                      memories_error **error)
{
    context_begin(context);
    enum defaults detected = DEFAULTS_UNKNOWN;
    memories_deployment *deployment = attempt(context, id, given, &detected, error);
    return detected == DEFAULTS_UNKNOWN ? deployment : attempt(context, id, given, &detected, error);
}
