/* enter.c - the command line that runs a program on a node, or in a container of a service */
#include "operations/node/enter.h"

#include <string.h>

#include "common/product/rules.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/loader/schemas.h"
#include "operations/bootstrap/shipment.h"
#include "operations/record/names.h"
#include "operations/session/resources.h"
#include "operations/session/topology_request.h"

/* Run when the caller gives no command. */
#define SHELL "if command -v bash >/dev/null; then exec bash; fi; exec sh"

extern const char schema_exec[], script_as_root[];

struct execution {
    struct session *session;
    const struct memories_exec_options *options;
    json_object *resources;
    json_object *nodes;  /* the nodes as topologies get them */
    json_object *words;  /* the words of the command for the node */
    const char *node;    /* the name of the chosen node */
    json_object *result; /* the answer of this call */
    struct login *login; /* gets the way in for a program; NULL: it is for a person */
    const char *restart; /* the service that is restarted in place of a command, or NULL */
    const char *program; /* the service of the node's bootstrap whose variables the command gets, or NULL */
    enum exec_trust trust;
    bool is_optional;
    enum exec_variables variables;
};

static bool has(const struct execution *execution, uint32_t flag)
{
    return execution->options->flags & flag;
}

const char *const *exec_words(const struct memories_exec_options *options)
{
    static const char *const shell[] = { "sh", "-c", SHELL, NULL };
    return options->command && *options->command ? options->command : shell;
}

static bool isolates_root(json_object *record)
{
    return rule_applies(record_spec(record), RULE_ISOLATE_ROOT);
}

const char *exec_root_script(json_object *record)
{
    return isolates_root(record) ? script_as_root : "exec \"$@\"";
}

static int add_command(struct execution *execution, const char *node)
{
    json_object *planned = json_find(record_nodes(execution->session->record), "name", node);
    bool is_direct = execution->variables == EXEC_PROGRAM_VARIABLES, is_persons = is_direct && !execution->login;
    bool is_guarded = is_persons && isolates_root(execution->session->record) &&
                      !json_get(execution->result, "container") &&
                      json_find_having(json_get(json_get(planned, "bootstrap"), "services"), "user");
    /* dash would drop variables with names such as discovery.type. With these options bash reads no file of theirs. */
    const char *const guard[] = { is_guarded ? "/bin/bash" : NULL, "--norc", "-pc", script_as_root, "memories", NULL };
    return !execution->restart && (login_add_words(execution->words, is_direct && shipment_of(planned), guard) ||
                                   login_add_words(execution->words, false, exec_words(execution->options)));
}

/* ---- In a container ---- */

static int no_container(struct execution *execution, json_object *service, memories_error **error)
{
    const char *id = execution->session->id, *name = execution->options->service, *node = execution->options->node;
    if (!service)
        error_set(error, MEMORIES_NOT_FOUND, "%s has no service \"%s\"", id, name);
    else
        error_set(error, MEMORIES_CONFLICT, "no container of service %s is running%s%s", name, node ? " on " : "",
                  node ? node : "");
    error_hint(error, "`memories services %s` lists the running services", id);
    return service ? MEMORIES_CONFLICT : MEMORIES_NOT_FOUND;
}

/* told: "exec" of the topology's status. A topology that does not tell runs Docker. */
static int add_container_words(struct execution *execution, json_object *told, const char *container)
{
    static const char docker[] = "{\"command\": [\"docker\", \"--host\", \"unix:///run/docker.sock\", \"exec\"],"
                                 " \"input\": [\"-i\"], \"terminal\": [\"-t\"]}";
    AUTO_JSON json_object *exec = told ? json_ref(told) : json_tokener_parse(docker);
    return !exec || json_add_all(execution->words, json_get_array(exec, "command")) ||
           (has(execution, MEMORIES_EXEC_INPUT) && json_add_all(execution->words, json_get_array(exec, "input"))) ||
           (has(execution, MEMORIES_EXEC_TERMINAL) &&
            json_add_all(execution->words, json_get_array(exec, "terminal"))) ||
           json_add_string(execution->words, container);
}

/* The command runs on the node that has the container. */
static int choose_container(struct execution *execution, memories_error **error)
{
    AUTO_JSON json_object *answer = session_topology_status(execution->session, execution->resources, NULL, error);
    if (!answer)
        return MEMORIES_FAILED;
    json_object *service = json_find(json_get_array(answer, "services"), "name", execution->options->service),
                *task = NULL;
    json_each_while(json_get_array(service, "tasks"), one, !task) {
        const char *node = json_get_string(one, "node");
        if (node && json_get_string(one, "container") &&
            (!execution->options->node || !strcmp(node, execution->options->node)))
            task = one;
    }
    if (!task)
        return no_container(execution, service, error);
    json_object *told = json_get(answer, "exec");
    if (told && document_check(schema_exec, told, execution->session->topology, "exec", error))
        return MEMORIES_INTERNAL;
    if (add_container_words(execution, told, json_get_string(task, "container")) ||
        json_set_string(execution->result, "service", execution->options->service) ||
        json_set_string(execution->result, "container", json_get_string(task, "container")) ||
        json_set_string(execution->result, "node", json_get_string(task, "node")))
        return error_no_memory(error);
    execution->node = json_get_string(execution->result, "node");
    return 0;
}

/* ---- On a node ---- */

/* For a service that is a program of the nodes: the node that the caller has named, or else the first ready one that
 * runs it. */
static int choose_host(struct execution *execution, memories_error **error)
{
    struct session *session = execution->session;
    const char *service = execution->options->service, *named = execution->options->node;
    AUTO_JSON json_object *hosts = names_of_hosts(session->record, service);
    const char *chosen = NULL;
    for (size_t i = json_count(hosts); i-- > 0;) {
        const char *name = json_string_at(hosts, i);
        if (named ? !strcmp(name, named)
                  : !chosen || json_says(json_find(execution->nodes, "name", name), "state", "ready"))
            chosen = name;
    }
    if (!hosts || (chosen && json_set_string(execution->result, "service", service)))
        return error_no_memory(error);
    execution->node = chosen ? json_get_string(json_find(execution->nodes, "name", chosen), "name") : NULL;
    execution->program = service;
    if (execution->node)
        return 0;
    error_set(error, MEMORIES_NOT_FOUND, "%s has no service \"%s\"%s%s", session->id, service, named ? " on " : "",
              named ? named : "");
    error_hint(error, "`memories show %s --json` lists the deployment's services and nodes", session->id);
    return MEMORIES_NOT_FOUND;
}

static int choose_for_service(struct execution *execution, memories_error **error)
{
    bool is_container = execution->variables == EXEC_PROGRAM_VARIABLES &&
                        json_get_array(record_spec(execution->session->record), "services");
    return is_container ? choose_container(execution, error) : choose_host(execution, error);
}

/* The node that the caller has named, or else the first one that is ready. */
static json_object *choose_node(struct execution *execution, memories_error **error)
{
    const char *name = execution->node ? execution->node : execution->options->node, *id = execution->session->id;
    json_object *node =
        name ? json_find(execution->nodes, "name", name) : json_find(execution->nodes, "state", "ready");
    if (node && json_says(node, "state", "ready"))
        return node;
    if (name && !node) {
        error_set(error, MEMORIES_NOT_FOUND, "%s has no node \"%s\"", id, name);
        error_hint(error, "`memories show %s` lists the deployment's nodes", id);
        return NULL;
    }
    error_set(error, MEMORIES_CONFLICT, "%s%s%s is not running", name ? name : "", name ? " of " : "", id);
    error_hint(error, "%s with `memories %s %s`",
               record_is_interrupted(execution->session->record) ? "finish the interrupted operation" : "start it",
               record_is_interrupted(execution->session->record) ? "resume" : "start", id);
    return NULL;
}

static int ask_provider(struct execution *execution, json_object *node, memories_error **error)
{
    AUTO_LOGIN struct login own = { 0 };
    struct login *login = execution->login ? execution->login : &own;
    const struct login_request request = { .node = node,
                                           .words = execution->words,
                                           .service = execution->program,
                                           .restart = execution->restart,
                                           .has_terminal = has(execution, MEMORIES_EXEC_TERMINAL),
                                           .is_unattended = execution->login,
                                           .is_optional = execution->is_optional,
                                           .is_new_machine = execution->trust == EXEC_NEW_MACHINE };
    int failed = login_ask(login, execution->session, &request, error);
    if (!failed && json_set(execution->result, "command", json_ref(json_get(login->answer, "command"))))
        return error_no_memory(error);
    return failed;
}

static int execute(struct execution *execution, memories_error **error)
{
    if (!execution->resources)
        execution->resources = session_refresh(execution->session, error);
    AUTO_JSON json_object *request =
        execution->resources ? session_topology_request(execution->session, "status", execution->resources, error)
                             : NULL;
    if (!request)
        return MEMORIES_FAILED;
    execution->nodes = json_get_array(request, "nodes");
    int failed = execution->options->service ? choose_for_service(execution, error) : 0;
    if (failed)
        return failed;
    json_object *node = choose_node(execution, error);
    if (!node)
        return MEMORIES_FAILED;
    if (add_command(execution, json_get_string(node, "name")) ||
        json_set_string(execution->result, "node", json_get_string(node, "name")))
        return error_no_memory(error);
    return ask_provider(execution, node, error);
}

int login_open(struct login *login, struct session *session, const struct node_command *command, memories_error **error)
{
    const struct memories_exec_options options = { .size = sizeof options,
                                                   .command = command->words,
                                                   .node = command->node };
    AUTO_JSON json_object *words = json_object_new_array();
    AUTO_JSON json_object *result = json_object_new_object();
    AUTO_ERROR memories_error *problem = NULL;
    struct execution execution = { .session = session,
                                   .options = &options,
                                   .words = words,
                                   .result = result,
                                   .login = login,
                                   .resources = json_ref(command->resources),
                                   .program = command->service,
                                   .restart = command->restart,
                                   .is_optional = command->is_optional,
                                   .trust = command->trust };
    int failed = execute(&execution, &problem);
    json_object_put(execution.resources);
    /* with the error's own code: callers go on later with what was only interrupted */
    return failed && problem ? error_move(error, STEAL(problem)) : failed;
}

static int refuse_without(const char *program, memories_error **error)
{
    error_set(error, MEMORIES_UNSUPPORTED,
              "can't log in to the nodes from this machine: the program %s is not installed", program);
    error_hint(error, "install %s, or add its directory to PATH", program);
    return MEMORIES_UNSUPPORTED;
}

int exec_check(struct session *session, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    AUTO_JSON json_object *node = json_object_new_object(), *words = json_object_new_array();
    AUTO_JSON json_object *result = json_object_new_object();
    const struct memories_exec_options options = MEMORIES_EXEC_OPTIONS_INIT;
    struct execution execution = { .session = session, .options = &options, .words = words, .result = result };
    if (json_set_string(json_set_new_object(node, "outputs"), "address", "node"))
        return error_no_memory(error);
    /* The node does not exist yet, so most failures mean nothing. Only "this can never work" counts. */
    int failed = ask_provider(&execution, node, &problem);
    if (failed)
        return failed == MEMORIES_UNSUPPORTED ? error_move(error, STEAL(problem)) : 0;
    const char *program = json_string_at(json_get_array(result, "command"), 0);
    return program && !child_is_found(program) ? refuse_without(program, error) : 0;
}

json_object *exec_describe(struct session *session, const struct memories_exec_options *options,
                           enum exec_variables variables, memories_error **error)
{
    AUTO_JSON json_object *words = json_object_new_array();
    AUTO_JSON json_object *result = json_object_new_object();
    struct execution execution = {
        .session = session, .options = options, .words = words, .result = result, .variables = variables
    };
    int failed = execute(&execution, error);
    json_object_put(execution.resources);
    return failed ? NULL : STEAL(result);
}
