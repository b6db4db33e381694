/* log_names.c - whether a deployment has a log or a service of this name, see log_names.h */
#include "operations/logs/log_names.h"

#include <string.h>

#include "common/product/log_header.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/logs/service_logs.h"
#include "operations/record/names.h"
#include "operations/session/resources.h"
#include "operations/session/topology_request.h"

#define NODE_ID_LENGTH 25 /* in a swarm */

/* What follows the dot in the name of a task: its number, or its node's id if the service is global. */
static bool is_task(const char *text)
{
    size_t length = strlen(text);
    return (*text >= '0' && *text <= '9') ||
           (length == NODE_ID_LENGTH && strspn(text, "0123456789abcdefghijklmnopqrstuvwxyz") == length);
}

bool log_is_of_service(const char *log, const char *service)
{
    size_t length = strlen(service);
    return !strncmp(log, service, length) && (!log[length] || (log[length] == '.' && is_task(log + length + 1)));
}

/* ---- What there is: the names are the keys of an object ---- */

/* A service that has written nothing yet has no log that anybody could send, and a swarm that is stopped or has lost
 * its majority can't tell what runs on it. */
static int add_planned(struct session *session, json_object *names)
{
    json_object *spec = record_spec(session->record);
    return FIRST_FAILURE(names_add(names, json_get_array(spec, "services")), names_add_programs(names, spec));
}

static int take_header(const char *node, const char *bytes, size_t count, void *user_data)
{
    AUTO_FREE char *name = log_header_name(bytes, count);
    char *dot = name ? strrchr(name, '.') : NULL;
    if (dot && is_task(dot + 1))
        *dot = '\0';
    return name && json_set_bool(user_data, name, true);
}

/* Asks for the last line of each log, which is enough to learn its name. */
static int add_nodes_logs(struct session *session, const char *node, json_object *names, memories_error **error)
{
    const struct log_request wanted = { .node = node, .lines = 1, .timestamps = true };
    struct call_environment environment = session->environment;
    environment.on_stream = take_header;
    environment.user_data = names;
    AUTO_ERROR memories_error *problem = NULL;
    int failed = logs_of_nodes(session, &environment, &wanted, &problem);
    return failed && failed != MEMORIES_UNSUPPORTED ? error_move(error, STEAL(problem)) : 0;
}

static int add_topology_services(struct session *session, json_object *names, memories_error **error)
{
    if (!service_logs_has(session))
        return 0;
    AUTO_JSON json_object *resources = session_recorded(session, error);
    AUTO_JSON json_object *answer = session_topology_status(session, resources, NULL, error);
    if (!answer)
        return MEMORIES_FAILED;
    return names_add(names, json_get_array(answer, "services")) ? error_no_memory(error) : 0;
}

/* ---- The answer ---- */

/* Whether there is such a service. The name may also be that of a task, "web.1", which may have written nothing, or not
 * exist any more. */
static bool has_service(json_object *names, const char *wanted)
{
    json_each_member(names, name, value)
        if (log_is_of_service(wanted, name))
            return true;
    return false;
}

static int refuse(const struct session *session, const char *service, json_object *names, memories_error **error)
{
    AUTO_FREE char *list = names_list(names);
    error_set(error, MEMORIES_NOT_FOUND, "%s has no logs of a service \"%s\"", session->id, service);
    if (list && *list)
        error_hint(error, "logs are available for: %s", list);
    return MEMORIES_NOT_FOUND;
}

int log_names_require(struct session *session, const struct log_request *wanted, memories_error **error)
{
    AUTO_JSON json_object *names = json_object_new_object();
    if (!names || add_planned(session, names))
        return error_no_memory(error);
    if (has_service(names, wanted->service))
        return 0;
    AUTO_ERROR memories_error *ignored = NULL; /* if nobody can say which names exist, nothing is refused */
    if (add_nodes_logs(session, wanted->node, names, &ignored) || add_topology_services(session, names, &ignored))
        return 0;
    return has_service(names, wanted->service) ? 0 : refuse(session, wanted->service, names, error);
}
