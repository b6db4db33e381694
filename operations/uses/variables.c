/* variables.c - reads what programs get of the deployments in config.uses, see uses.h */
#include "common/product/rules.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/bootstrap/notes.h"
#include "operations/config/config.h"
#include "operations/record/find.h"
#include "operations/session/addresses.h"
#include "operations/session/resources.h"
#include "operations/uses/uses.h"

#define WHERE "config.uses"

struct reading {
    const struct blueprint *blueprint;
    const struct plugin *provider;
    json_object *used, *secrets;
};

static int refuse(int code, const char *name, const char *reason, const char *hint, memories_error **error)
{
    return error_with_hint(error, code, hint, "can't use %s: %s", name, reason);
}

/* Only whole ids and names count: the beginning of an id could mean another deployment tomorrow. */
static struct session *open_used(memories_context *context, const char *name, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    AUTO_JSON json_object *record = find_record(context, name, &problem);
    int code = memories_error_code(problem);
    if (text_equals(record_id(record), name) || text_equals(record_name(record), name))
        return session_for_record(context, record, error);
    if (problem && code != MEMORIES_NOT_FOUND && code != MEMORIES_INVALID)
        error_move(error, STEAL(problem));
    else
        refuse(MEMORIES_NOT_FOUND, name, "there is no deployment with this name or id",
               "deploy or recover that deployment first, or specify a deployment that `memories list` shows", error);
    return NULL;
}

/* On a colleague's machine the name may be that of a private deployment, to which the application must not turn. */
static bool is_namesake(const struct blueprint *blueprint, const struct session *other, const char *name)
{
    json_object *before = json_get(blueprint->request, "used");
    return json_has_string(json_get(before, "names"), name) && !json_has_string(json_get(before, "ids"), other->id) &&
           !store_is_shared(other->store) &&
           store_is_shared(find_store(blueprint->others, json_get_string(blueprint->request, "deployment")));
}

static int check_usable(const struct reading *reading, const struct session *other, const char *name,
                        memories_error **error)
{
    if (json_says(reading->blueprint->request, "deployment", other->id))
        return refuse(MEMORIES_INVALID, name, "a deployment can't use itself", "remove it from `uses`", error);
    if (is_namesake(reading->blueprint, other, name))
        return refuse(MEMORIES_CONFLICT, name,
                      "on this computer, the name in `uses` refers to another deployment, which is not shared with "
                      "the team",
                      "if you mean the unshared deployment, share it with `memories state push`, or specify its id",
                      error);
    if (blueprint_is_on_this_machine(other->provider) && !blueprint_is_on_this_machine(reading->provider))
        return refuse(MEMORIES_INVALID, name,
                      "the nodes of the deployment in `uses` are only reachable from this machine",
                      "deploy both deployments with the same provider", error);
    if (!record_has_goal(other->record, "running"))
        return refuse(MEMORIES_CONFLICT, name, "the deployment in `uses` is not running",
                      "start a stopped deployment with `memories start`", error);
    return 0;
}

static int add_variables(json_object *all, json_object *variables, const char *name, memories_error **error)
{
    if (!json_first_entry(variables))
        return refuse(MEMORIES_INVALID, name, "the deployment in `uses` provides no environment variables for clients",
                      "connect to the addresses that `memories status` prints; with `provider: local`, also set "
                      "the key `network.join`",
                      error);
    json_each_member(variables, variable, value) {
        if (value && json_get(all, variable))
            return error_with_hint(
                error, MEMORIES_INVALID,
                "list only one of the two deployments in `uses`; for the other, run `memories env` and pass "
                "the printed variables as secrets",
                "can't use %s: an earlier entry of `uses` also sets %s", name, variable);
        if (value && json_set(all, variable, json_ref(value)))
            return error_no_memory(error);
    }
    return 0;
}

/* A new gateway restarts the node, which a rotation of passwords must not do. */
static bool takes_route(const struct reading *reading)
{
    const struct blueprint *blueprint = reading->blueprint;
    if (!json_get_bool(blueprint->topology->description, "used_route", false) || json_get(reading->used, "route"))
        return false;
    if (blueprint->is_new_config || !blueprint->present)
        return true;
    return json_get(uses_get(blueprint->present, "used"), "route") ||
           json_get(uses_get(blueprint->earlier, "used"), "route");
}

/* Above the serials of all accounts that the record can't know of. Releases up to 1.1 used 0, and recorded no deleted
 * accounts. A recovery forgets them, but they grow by less than one a second. */
static int64_t first_serial_of(json_object *record)
{
    return 1 + json_get_int(record_recovered(record), "at_ms", 0) / 1000;
}

/* Where this deployment, or an earlier one of its name, may have left data. 0 or non-zero. */
static int add_history(const struct blueprint *blueprint, struct session *other, json_object *user)
{
    json_object *names = uses_get(record_spec(other->record), "names");
    json_object *previous = blueprint->name ? json_get(names, blueprint->name) : NULL;
    return json_fill(user, JSON_REF("previous_account", previous),
                     JSON_INT("first_serial", first_serial_of(other->record)),
                     JSON_BOOL("is_recovered", text_equals(blueprint->reason, "recover")),
                     JSON_BOOL("had_namesake", uses_had_namesake(other, blueprint->name)));
}

/* What the other's topology is told of this deployment (docs/sdk/documents.md). New reference; NULL without memory. */
static json_object *describe_user(const struct reading *reading, struct session *other, json_object *entry)
{
    const struct blueprint *blueprint = reading->blueprint;
    json_object *before = json_get(blueprint->request, "used");
    const char *id = json_get_string(blueprint->request, "deployment");
    AUTO_JSON json_object *user = json_object_new_object(), *others = uses_find_users(other);
    int failed = json_fill(user, JSON_TEXT("id", id), JSON_TEXT("name", blueprint->name),
                           JSON_TEXT("database", json_get_string(entry, "database")),
                           JSON_BOOL("takes_route", takes_route(reading)),
                           JSON_BOOL("is_admitted", json_get(uses_get(record_spec(other->record), "users"), id)),
                           JSON_BOOL("is_alone", !json_count(others) && !uses_find_absent(other, others)));
    failed |= add_history(blueprint, other, user);
    failed |= json_set_optional_ref(user, RULES_FIELD, json_get(blueprint->request, RULES_FIELD));
    json_each_member(json_get(before, "accounts"), keeper, account)
        if (text_equals(keeper, other->id) || !json_get(user, "account"))
            failed |= json_set(user, "account", json_ref(account));
    json_each_member(json_get(before, "environment"), name, unused)
        failed |= json_add_string(json_ensure_array(user, "variables"), name);
    return failed || !others ? NULL : STEAL(user);
}

static int note_account(const struct reading *reading, const struct session *other, json_object *document)
{
    json_object *account = json_get(document, "account"),
                *passwords = uses_get(record_spec(other->record), "passwords");
    const char *note = json_get_string(document, "note");
    return json_take_members(reading->used, document, (const char *const[]){ "route", NULL }) ||
           (account && json_set(json_ensure_object(reading->used, "accounts"), other->id, json_ref(account))) ||
           (passwords && json_set(json_ensure_object(reading->used, "passwords"), other->id, json_ref(passwords))) ||
           (note && notes_add(reading->blueprint->notes, WHERE, note));
}

static int read_one(const struct reading *reading, json_object *entry, memories_error **error)
{
    const char *name = uses_entry_name(entry);
    AUTO_SESSION struct session *other = open_used(reading->blueprint->others, name, error);
    if (!other || check_usable(reading, other, name, error))
        return MEMORIES_FAILED;
    const char *beginning = json_get_string(reading->blueprint->topology->description, "used_files");
    AUTO_FREE char *path = text_format("%s%s.crt", beginning, name);
    AUTO_FREE char *prefix = text_format(USES_SECRETS_OF, json_count(json_get(reading->used, "ids")));
    AUTO_JSON json_object *told = describe_user(reading, other, entry);
    if (!path || !prefix || !told)
        return error_no_memory(error);
    const struct environment_user user = { path, *path == '%', reading->secrets, prefix, told };
    AUTO_JSON json_object *document = environment_describe(other, &user, error);
    json_object *variables = json_get(document, "variables");
    if (!variables || add_variables(json_ensure_object(reading->used, "environment"), variables, name, error))
        return MEMORIES_FAILED;
    if (json_get(entry, "database") && !json_get(document, "account"))
        return refuse(MEMORIES_INVALID, name, "the deployment in `uses` has no databases", "remove the key `database`",
                      error);
    const char *authority = secrets_get(other->secrets, "secret:ca/certificate", NULL, error);
    if (!authority)
        return MEMORIES_FAILED;
    json_object *file = json_add_new_object(json_ensure_array(reading->used, "files"));
    int failed = json_set_string(file, "path", path) || json_set_string(file, "content", authority) ||
                 json_add_string(json_ensure_array(reading->used, "names"), name) ||
                 json_add_string(json_ensure_array(reading->used, "ids"), other->id) ||
                 note_account(reading, other, document);
    return failed ? error_no_memory(error) : 0;
}

/* An application has to be mendable while its database is away. */
static int go_on_as_recorded(struct blueprint *blueprint, json_object *entries, memories_error *problem,
                             memories_error **error)
{
    int code = memories_error_code(problem);
    json_object *before = json_get(blueprint->request, "used");
    if (code == MEMORIES_CANCELLED || code == MEMORIES_NO_MEMORY ||
        !json_equal(entries, json_get(before, json_get(before, "asked") ? "asked" : "names"))) {
        error_where(&problem, WHERE);
        return error_move(error, problem);
    }
    AUTO_FREE char *text =
        text_format("%s; the environment variables are left unchanged", memories_error_message(problem));
    memories_error_free(problem);
    return notes_warn(blueprint->notes, WHERE, text) ? error_no_memory(error) : 0;
}

static int replace(struct blueprint *blueprint, const struct reading *reading)
{
    json_each_member(blueprint->secrets, name, value) {
        if (!text_begins_with(name, USES_SECRET) && json_set(reading->secrets, name, json_ref(value)))
            return MEMORIES_NO_MEMORY;
    }
    json_replace(&blueprint->secrets, json_ref(reading->secrets));
    json_object_object_del(blueprint->request, "used");
    return json_first_entry(reading->used) && json_set(blueprint->request, "used", json_ref(reading->used));
}

static int read_all(struct blueprint *blueprint, const struct plugin *provider, memories_error **error)
{
    json_object *entries = uses_entries(blueprint->topology, blueprint->config);
    if (!json_count(entries) && !json_get(blueprint->request, "used"))
        return 0;
    AUTO_JSON json_object *used = json_object_new_object(), *secrets = json_object_new_object();
    if (!used || !secrets)
        return error_no_memory(error);
    const struct reading reading = { blueprint, provider, used, secrets };
    json_each(entries, entry) {
        memories_error *problem = NULL;
        if (read_one(&reading, entry, &problem))
            return go_on_as_recorded(blueprint, entries, problem, error);
    }
    if (json_find_having(entries, "name") && json_set(used, "asked", json_ref(entries)))
        return error_no_memory(error);
    return replace(blueprint, &reading) ? error_no_memory(error) : 0;
}

int uses_read(struct blueprint *blueprint, memories_context *context, const char *name, const memories_config *config,
              memories_error **error)
{
    blueprint->others = context;
    blueprint->name = name;
    if (uses_recall(blueprint->request, record_spec(blueprint->predecessor))) /* for its accounts */
        return error_no_memory(error);

    int failed = read_all(blueprint, blueprint->provider, error);
    if (failed && error)
        config_locate(config, *error);
    return failed;
}

static const char *find_unseen_node(struct session *session, json_object *resources)
{
    json_each(resources, resource)
        if (session_is_unseen(session, resource) && session_type_is(session, resource, "is_node"))
            return resource_node(resource);
    return NULL;
}

/* A change of programs waits for all nodes. It would fail the very update that adds a spare host for `heal`. */
int uses_postpone_route(struct session *session, struct blueprint *blueprint, memories_error **error)
{
    json_object *route = json_get(json_get(blueprint->request, "used"), "route");
    json_object *before = uses_get(record_spec(session->record), "used");
    json_object *targets = json_get(json_get(before, "route"), "targets");
    bool uses_same = json_equal(json_get(before, "ids"), json_get(json_get(blueprint->request, "used"), "ids"));
    if (!route || !targets || !uses_same || json_equal(targets, json_get(route, "targets")))
        return 0;

    AUTO_JSON json_object *resources = session_refresh(session, NULL);
    const char *node = find_unseen_node(session, resources);
    if (!node)
        return 0;

    AUTO_FREE char *text = text_format("the database has new addresses, which can't be applied while %s is down; when "
                                       "that node is back or replaced, run: memories update %s",
                                       node, session->id);
    if (json_set(json_get(blueprint->request, "used"), "route", json_copy(json_get(before, "route"))) ||
        notes_warn(blueprint->notes, WHERE, text))
        return error_no_memory(error);
    return 0;
}
