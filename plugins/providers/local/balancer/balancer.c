/* balancer.c - a deployment's load balancer, see balancer.h */
#include "plugins/providers/local/balancer/balancer.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>

#include "common/base/json.h"
#include "plugins/providers/local/balancer/configuration.h"
#include "plugins/providers/local/fabric.h"
#include "plugins/providers/local/fabric_guest.h"
#include "plugins/providers/local/files.h"
#include "plugins/providers/local/node/base.h"
#include "plugins/providers/local/port.h"
#include "plugins/providers/local/program.h"
#include "plugins/providers/local/rootless.h"
#include "plugins/providers/local/rootless/holder.h"
#include "sdk/kit/plugin.h"

#define RECORD_FILE "balancer.json"
#define CHANGING_MARK "changing"
#define GUEST_NAME "the load balancer"
#define STOP_TIMEOUT_MS 10000
#define EXAMPLE_PORT 8080u

/* ---- What is there ---- */

char *balancer_directory(const struct local *local)
{
    return text_format("%s/%s/balancer", local->state, local->deployment);
}

bool balancer_exists(const struct local *local)
{
    AUTO_FREE char *directory = balancer_directory(local);
    return directory && local_exists(directory);
}

static bool is_changing(const struct local *local)
{
    AUTO_FREE char *mark = text_format("%s/%s/balancer/" CHANGING_MARK, local->state, local->deployment);
    return mark && local_exists(mark);
}

static json_object *read_record(const char *directory, struct problem *problem)
{
    AUTO_FREE char *path = text_format("%s/" RECORD_FILE, directory);
    AUTO_JSON json_object *record = local_json_read(path, problem);
    if (!record || (json_get_object(record, "inputs") && json_get_object(record, "members")))
        return STEAL(record);
    problem_set(problem, MEMORIES_FAILED, "%s is damaged", path);
    return NULL;
}

static bool has_namespaces(json_object *record)
{
    return local_has_namespaces(json_get_string(json_get(record, "inputs"), "isolation"));
}

/* Without root it ends with the holder of the namespaces, even if its supervisor has not ended yet. */
static bool has_lost_holder(const struct local *local, json_object *record)
{
    AUTO_FREE char *holder = has_namespaces(record) && rootless() ? rootless_directory(local) : NULL;
    return holder && !holder_pid(holder);
}

uint32_t balancer_state(const struct local *local, json_object **record)
{
    struct problem ignored;
    AUTO_FREE char *directory = balancer_directory(local);
    AUTO_JSON json_object *found = directory ? read_record(directory, &ignored) : NULL;
    if (record)
        *record = json_ref(found);
    if (!found)
        return balancer_exists(local) ? MEMORIES_STATE_BROKEN : MEMORIES_STATE_ABSENT;
    /* Asked first: one that ends between the two questions must not count as one that goes on running. */
    bool is_stopping = node_is_stopping(directory);
    if (!node_is_running(directory) || has_lost_holder(local, found))
        return MEMORIES_STATE_STOPPED;
    return is_stopping ? MEMORIES_STATE_PENDING : MEMORIES_STATE_READY;
}

json_object *balancer_see(const struct local *local, bool *is_late)
{
    AUTO_FREE char *directory = balancer_directory(local);
    *is_late = false;
    return directory ? balancer_see_members(directory, is_late) : NULL;
}

const char *balancer_hang(const struct local *local)
{
    AUTO_FREE char *directory = balancer_directory(local);
    return directory ? balancer_find_hang(directory) : NULL;
}

int32_t balancer_check_program(struct problem *problem)
{
    AUTO_FREE char *search_path = node_search_path();
    if (!search_path)
        return problem_no_memory(problem);
    AUTO_FREE char *path = local_program_find(BALANCER_PROGRAM, search_path);
    if (path)
        return 0;
    problem_set(problem, MEMORIES_UNSUPPORTED, "not installed on this machine: " BALANCER_PROGRAM);
    problem_cause(problem, "looked for in %s", search_path);
    return problem_hint(problem, "install the missing program: apt-get install haproxy");
}

/* ---- Ports ---- */

static int32_t refuse_port(const char *address, uint16_t port, enum port_state state, struct problem *problem)
{
    if (state == PORT_TAKEN) {
        problem_set(problem, MEMORIES_CONFLICT, "port %u is already in use on %s, the load balancer's address", port,
                    address);
        return problem_hint(problem,
                            "stop the program that listens on that port; to find the program, run: ss -ltnp src %s:%u",
                            address, port);
    }
    port_problem(problem, state, port);
    return problem_hint(
        problem, "%s; or give the load balancer another port, as in ports: [{port: %u, to: %u}]",
        state == PORT_DENIED
            ? "run as root"
            : "make the program that uses the port listen on one address only (in a workload, %a stands "
              "for the node's address)",
        port == EXAMPLE_PORT ? EXAMPLE_PORT + 1u : EXAMPLE_PORT, port);
}

/* own: the ports on which the balancer may listen now. */
static int32_t check_ports(const char *address, json_object *ports, json_object *own, struct problem *problem)
{
    uint32_t parsed = 0;
    block_address_parse(address, &parsed);
    for (size_t i = 0; i < json_count(ports); i++) {
        uint16_t port = (uint16_t)json_get_int(json_at(ports, i), "port", 0);
        enum port_state state = json_find_int(own, "port", port) ? PORT_FREE : port_state(parsed, port);
        if (state != PORT_FREE)
            return refuse_port(address, port, state, problem);
    }
    return 0;
}

int32_t balancer_check_ports(const struct local *local, const char *address, json_object *ports,
                             struct problem *problem)
{
    AUTO_JSON json_object *record = NULL;
    balancer_state(local, &record);
    /* In the middle of a change it may have any of them. */
    json_object *own = is_changing(local) ? ports : json_get(json_get(record, "inputs"), "ports");
    return check_ports(address, ports, own, problem);
}

/* ---- Its files ---- */

/* The balancer while nobody else changes it. */
struct balancer {
    const struct local *local;
    char *directory;
    int lock; /* the directory */
    json_object *record;
};

static void balancer_close(struct balancer *balancer)
{
    cleanup_fd(&balancer->lock);
    json_object_put(balancer->record);
    free(balancer->directory);
}
#define AUTO_BALANCER __attribute__((cleanup(balancer_close)))

static int32_t balancer_open(const struct local *local, struct balancer *balancer, struct problem *problem)
{
    *balancer = (struct balancer){ .local = local, .directory = balancer_directory(local), .lock = -1 };
    if (!balancer->directory)
        return problem_no_memory(problem);
    balancer->lock = open(balancer->directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (local_file_lock(balancer->lock, balancer->directory, problem))
        return problem->code;
    balancer->record = read_record(balancer->directory, problem);
    return problem->code;
}

static int32_t write_json(const char *directory, const char *name, json_object *json, struct problem *problem)
{
    AUTO_FREE char *path = json ? text_format("%s/%s", directory, name) : NULL;
    return local_json_write(path, json, problem);
}

/* It need not be durable, because it is written again before each start. */
static int32_t write_text(const char *directory, const char *name, const char *text, struct problem *problem)
{
    AUTO_FREE char *path = text_format("%s/%s", directory, name);
    return local_file_write(path, text, strlen(text), 0600, false, problem);
}

static int32_t write_configuration(const char *directory, json_object *record, struct problem *problem)
{
    AUTO_JSON json_object *seen = balancer_see_members(directory, NULL);
    AUTO_FREE char *configuration = balancer_configuration(record, problem);
    AUTO_FREE char *states = configuration ? balancer_states(record, seen, problem) : NULL;
    if (!states || write_text(directory, "data/" BALANCER_STATES_FILE, states, problem))
        return problem->code;
    return write_text(directory, "data/" BALANCER_CONFIGURATION_FILE, configuration, problem);
}

/* The master process stays in the foreground, and starts a new worker at each reload. */
static int add_service(json_object *services)
{
    static const char *const words[] = {
        BALANCER_PROGRAM, "-W", "-db", "-S", ("unix@" BALANCER_MASTER_SOCKET), "-f", BALANCER_CONFIGURATION_FILE
    };
    json_object *service = json_add_new_object(services);
    int failed = json_set_string(service, "name", BALANCER_PROGRAM);
    json_object *command = json_set_new_array(service, "command");
    for (size_t i = 0; i < ARRAY_COUNT(words); i++)
        failed |= json_add_string(command, words[i]);
    return failed;
}

/* node.json, as docs/internals/local-node.md has it. NULL: no memory. */
static json_object *define(const struct balancer *balancer)
{
    struct fabric_names names;
    fabric_names(balancer->local, &names);
    bool is_in_fabric = has_namespaces(balancer->record);
    AUTO_FREE char *cgroup = text_format("memories/%s-balancer", names.space);
    AUTO_FREE char *holder = rootless_directory(balancer->local);
    AUTO_JSON json_object *definition = json_build(
        JSON_INT("version", DOCUMENT_VERSION), JSON_TEXT("deployment", balancer->local->deployment),
        JSON_TEXT("name", LOCAL_BALANCER_KEY), JSON_TEXT("isolation", is_in_fabric ? "namespace" : "process"),
        JSON_TEXT("network_namespace", is_in_fabric ? names.space : NULL),
        JSON_TEXT("holder", is_in_fabric && rootless() ? holder : NULL),
        JSON_TEXT("cgroup", rootless() ? NULL : cgroup), JSON_INT("metrics_interval_ms", 0));
    int failed = add_service(json_set_new_array(json_set_new_object(definition, "bootstrap"), "services"));
    return failed || !cgroup || !holder ? NULL : STEAL(definition);
}

static int32_t write_definition(const struct balancer *balancer, struct problem *problem)
{
    static const char *const names[] = { "data", "log", "run" };
    for (size_t i = 0; i < ARRAY_COUNT(names); i++) {
        AUTO_FREE char *path = text_format("%s/%s", balancer->directory, names[i]);
        if (local_directory_make(path, problem))
            return problem->code;
    }
    AUTO_JSON json_object *definition = define(balancer);
    return write_json(balancer->directory, NODE_DEFINITION_FILE, definition, problem);
}

/* ---- Its place in the network ---- */

static struct fabric_guest guest_of(json_object *record)
{
    json_object *inputs = json_get(record, "inputs");
    struct fabric_guest guest = { .name = GUEST_NAME };
    block_address_parse(json_get_string(inputs, "private_address"), &guest.address);
    block_address_parse(json_get_string(inputs, "address"), &guest.access);
    return guest;
}

/* Makes sure that HAProxy will get its ports. If it had to wait for one, it would have the running worker pause
 * meanwhile. own: the ports on which it listens now. */
static int32_t clear_the_way(const struct local *local, json_object *record, json_object *own, struct problem *problem)
{
    json_object *inputs = json_get(record, "inputs"), *ports = json_get_array(inputs, "ports");
    if (!has_namespaces(record))
        return check_ports(json_get_string(inputs, "address"), ports, own, problem);
    AUTO_JSON json_object *numbers = json_object_new_array();
    json_each(ports, port)
        if (json_add(numbers, json_ref(json_get(port, "port"))))
            return problem_no_memory(problem);
    struct fabric_guest guest = guest_of(record);
    guest.ports = numbers;
    return fabric_add_guest(local, &guest, problem);
}

/* ---- Its life ---- */

static int32_t stop(const char *directory, struct problem *problem)
{
    return node_stop(directory, STOP_TIMEOUT_MS, problem);
}

int32_t balancer_stop(const struct local *local, struct problem *problem)
{
    AUTO_FREE char *directory = balancer_directory(local);
    return directory ? stop(directory, problem) : problem_no_memory(problem);
}

/* It is stopped first, because the processes of a supervisor that was killed may still have the ports. */
static int32_t launch(const struct balancer *balancer, struct problem *problem)
{
    AUTO_FREE char *supervisor = local_supervisor(problem);
    if (!supervisor || balancer_check_program(problem) || stop(balancer->directory, problem) ||
        write_definition(balancer, problem) || write_configuration(balancer->directory, balancer->record, problem) ||
        clear_the_way(balancer->local, balancer->record, NULL, problem))
        return problem->code;
    struct problem ignored;
    if (node_start(balancer->directory, supervisor, problem))
        return problem->code;
    if (balancer_await(balancer->directory, problem))
        stop(balancer->directory, &ignored);
    return problem->code;
}

int32_t balancer_start(const struct local *local, struct problem *problem)
{
    AUTO_BALANCER struct balancer balancer;
    if (balancer_open(local, &balancer, problem))
        return problem->code;
    return balancer_state(local, NULL) == MEMORIES_STATE_READY ? balancer_await(balancer.directory, problem)
                                                               : launch(&balancer, problem);
}

int32_t balancer_remove(const struct local *local, struct problem *problem)
{
    AUTO_FREE char *directory = balancer_directory(local);
    AUTO_JSON json_object *record = NULL;
    if (!directory)
        return problem_no_memory(problem);
    if (balancer_state(local, &record) == MEMORIES_STATE_ABSENT)
        return 0;
    const struct fabric_guest guest = guest_of(record);
    if (stop(directory, problem) || (fabric_may_exist(local) && fabric_remove_guest(local, &guest, problem)))
        return problem->code;
    return rootless_directory_remove(directory, problem);
}

/* The members are copied. NULL: no memory. */
static json_object *make_record(const char *token, json_object *inputs, json_object *members)
{
    return json_build(JSON_INT("version", DOCUMENT_VERSION), JSON_TEXT("token", token),
                      JSON_NEW("inputs", json_ref(inputs)),
                      JSON_NEW("members", members ? json_copy(members) : json_object_new_object()));
}

int32_t balancer_create(const struct local *local, const char *token, json_object *inputs, struct problem *problem)
{
    AUTO_FREE char *directory = balancer_directory(local);
    AUTO_JSON json_object *existing = NULL, *record = make_record(token, inputs, NULL);
    if (!directory || !record)
        return problem_no_memory(problem);
    balancer_state(local, &existing);
    if (json_object_equal(json_get(existing, "token"), json_get(record, "token")))
        return 0;
    if (balancer_remove(local, problem) || local_directory_make(directory, problem))
        return problem->code;
    return write_json(directory, RECORD_FILE, record, problem);
}

/* ---- Changes ---- */

/* One that does not run gets its files when it is started. A reload executes HAProxy's program again: without that
 * the master process would never answer again. */
static int32_t apply(const struct balancer *balancer, json_object *record, struct problem *problem)
{
    json_object *own = json_get(json_get(balancer->record, "inputs"), "ports");
    if (balancer_state(balancer->local, NULL) != MEMORIES_STATE_READY)
        return 0;
    if (balancer_check_program(problem) || clear_the_way(balancer->local, record, own, problem) ||
        write_configuration(balancer->directory, record, problem))
        return problem->code;
    return balancer_reload(balancer->directory, problem);
}

static int32_t end_change(const struct balancer *balancer, struct problem *problem)
{
    if (unlinkat(balancer->lock, CHANGING_MARK, 0) && errno != ENOENT)
        return problem_set_errno(problem, errno, "can't remove %s/" CHANGING_MARK, balancer->directory);
    return 0;
}

static int32_t take_back(const struct balancer *balancer, struct problem *problem)
{
    if (faccessat(balancer->lock, CHANGING_MARK, F_OK, 0))
        return 0;
    return apply(balancer, balancer->record, problem) ? problem->code : end_change(balancer, problem);
}

int32_t balancer_settle(const struct local *local, struct problem *problem)
{
    if (!is_changing(local) || balancer_hang(local))
        return 0;
    AUTO_BALANCER struct balancer balancer;
    return balancer_open(local, &balancer, problem) ? problem->code : take_back(&balancer, problem);
}

static int change_members(json_object *members, json_object *changes)
{
    int failed = 0;
    json_each_member(changes, node, address) {
        if (address)
            failed |= json_set(members, node, json_ref(address));
        else
            json_object_object_del(members, node);
    }
    return failed;
}

static bool only_removes(json_object *inputs, json_object *members)
{
    if (inputs || !members)
        return false;
    json_each_member(members, node, address)
        if (address)
            return false;
    return true;
}

static int32_t change(const struct balancer *balancer, json_object *record, struct problem *problem)
{
    if (take_back(balancer, problem) || json_object_equal(record, balancer->record))
        return problem->code;
    if (!write_text(balancer->directory, CHANGING_MARK, "", problem) && !apply(balancer, record, problem) &&
        !write_json(balancer->directory, RECORD_FILE, record, problem))
        return end_change(balancer, problem);
    struct problem ignored = { 0 };
    if (problem->code != MEMORIES_TIMEOUT)
        take_back(balancer, &ignored);
    return problem->code;
}

/* The mark stays, so that balancer_settle applies the record when it can. */
static int32_t change_later(const struct balancer *balancer, json_object *record, struct problem *problem)
{
    *problem = (struct problem){ 0 };
    if (write_text(balancer->directory, CHANGING_MARK, "", problem))
        return problem->code;
    return write_json(balancer->directory, RECORD_FILE, record, problem);
}

int32_t balancer_change(const struct local *local, json_object *inputs, json_object *members, struct problem *problem)
{
    AUTO_BALANCER struct balancer balancer;
    if (balancer_open(local, &balancer, problem))
        return problem->code;
    json_object *former = balancer.record;
    AUTO_JSON json_object *record = make_record(
        json_get_string(former, "token"), inputs ? inputs : json_get(former, "inputs"), json_get(former, "members"));
    if (!record || (members && change_members(json_get(record, "members"), members)))
        return problem_no_memory(problem);
    /* Without HAProxy's program nodes may still leave, or the deployment could not be deleted. */
    bool differs = is_changing(local) || !json_object_equal(record, former);
    if (differs && balancer_state(local, NULL) == MEMORIES_STATE_READY && balancer_check_program(problem))
        return only_removes(inputs, members) ? change_later(&balancer, record, problem) : problem->code;
    if (change(&balancer, record, problem) != MEMORIES_TIMEOUT)
        return problem->code;
    /* It hangs, and is started again as it was: the change may still be refused. */
    *problem = (struct problem){ 0 };
    return launch(&balancer, problem) ? problem->code : change(&balancer, record, problem);
}
