/* programs.c - the state of the programs on the nodes, see programs.h */
#include "operations/status/programs.h"

#include <string.h>

#include "common/base/buffer.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/node/units.h"
#include "operations/session/filter.h"
#include "operations/session/resources.h"
#include "operations/session/topology_request.h"
#include "operations/session/verdict.h"
#include "operations/status/report.h"

/* The last lines of this many programs are shown, and this many lines of each. */
#define SHOWN_MAX 3
#define LINES_SHOWN 10

json_object *programs_ask(struct session *session, json_object *resources, uint32_t lines, json_object **whole)
{
    const struct plugin *provider = session->provider;
    AUTO_JSON json_object *request =
        json_build(JSON_INT("version", 1), JSON_INT("lines", lines), JSON_REF("resources", resources));
    AUTO_JSON json_object *answer = NULL;
    if (!request)
        return NULL;
    /* a provider that fails to answer counts like one that has no answer: nothing depends on this alone */
    if (provider->ops.provider.programs)
        call_instance_document(provider, &session->environment, "programs", session->instance, request, &answer, NULL);
    json_object *programs = json_get_array(answer, "programs");
    if (whole)
        *whole = json_ref(answer);
    return programs ? json_ref(programs) : json_object_new_array();
}

json_object *programs_ask_all(struct session *session, json_object **whole)
{
    AUTO_JSON json_object *resources = session_recorded(session, NULL);
    return resources ? programs_ask(session, resources, 0, whole) : NULL;
}

bool program_is_in_trouble(json_object *program)
{
    if (json_says(program, "state", "running") || json_get_bool(program, "launcher", false))
        return json_get_int(program, "short_runs", 0) > 1;
    if (json_says(program, "state", "waiting"))
        return json_get_string(program, "exit");
    return program_is_given_up(program);
}

bool program_is_given_up(json_object *program)
{
    return json_says(program, "state", "failed") || json_says(program, "state", "halted");
}

bool programs_all_run(struct session *session, json_object *resources)
{
    AUTO_JSON json_object *programs = programs_ask(session, resources, 0, NULL);
    AUTO_JSON json_object *by_node = json_index(programs, "node");
    json_each(programs, program)
        if (program_is_in_trouble(program) || !json_says(program, "state", "running"))
            return false;
    json_each(resources, resource) {
        const char *node = resource_node(resource);
        if (node && !json_get(by_node, node))
            return false;
    }
    return json_count(programs) > 0;
}

bool program_is_finished(json_object *program)
{
    return json_says(program, "state", "exited");
}

bool program_is_waiting(json_object *program)
{
    return json_says(program, "state", "waiting");
}

char *program_describe(json_object *program, bool with_count)
{
    const char *name = json_get_string(program, "name"), *node = json_get_string(program, "node");
    const char *exit = json_get_string(program, "exit");
    struct buffer text = { 0 };
    buffer_printf(&text, "%s on %s ", name ? name : "a program", node ? node : "a node");
    if (json_says(program, "state", "halted")) {
        buffer_add(&text, "is suspended by a signal");
        return buffer_take(&text);
    }
    if (program_is_waiting(program) && !program_is_in_trouble(program)) {
        buffer_printf(&text, "has not started: it waits for %s",
                      json_get_bool(program, "launcher", false)
                          ? "the program's files to arrive, or for a command that must run first"
                          : "the node's setup to finish, or for its start delay to pass");
        return buffer_take(&text);
    }
    buffer_add(&text, json_says(program, "state", "failed")        ? "has exited and will not be restarted"
                      : json_get_int(program, "short_runs", 0) > 1 ? "keeps exiting"
                      : program_is_in_trouble(program)             ? "has exited"
                                                                   : "runs");
    int64_t starts = json_get_int(program, "restarts", 0) + 1;
    bool counts = with_count && starts > 1;
    if (exit || counts)
        buffer_printf(&text, " (%s%s", exit ? exit : "", exit && counts ? ", " : "");
    if (counts)
        buffer_printf(&text, "started %lld times", (long long)starts);
    buffer_add(&text, exit || counts ? ")" : "");
    buffer_add(&text, json_get_bool(program, "damaged", false) ? ": its data is damaged" : "");
    return buffer_take(&text);
}

/* New reference; NULL without memory. */
static json_object *find_all(json_object *programs, bool (*is_wanted)(json_object *program))
{
    AUTO_JSON json_object *found = json_object_new_array();
    json_each(programs, program)
        if (is_wanted(program) && json_add(found, json_ref(program)))
            return NULL;
    return STEAL(found);
}

/* Adds the last lines to the first of `programs`. Only their nodes are asked. */
static int add_last_lines(struct session *session, json_object *resources, json_object *programs)
{
    if (units_are_used(session)) /* they have come with their lines */
        return 0;
    AUTO_JSON json_object *nodes = json_object_new_object();
    for (size_t i = 0; i < json_count(programs) && i < SHOWN_MAX; i++)
        if (json_set_bool(nodes, json_get_string(json_object_array_get_idx(programs, i), "node"), true))
            return MEMORIES_NO_MEMORY;
    AUTO_JSON json_object *asked = json_only(resources, "node", nodes);
    if (!asked)
        return MEMORIES_NO_MEMORY;
    AUTO_JSON json_object *answers = json_count(asked) ? programs_ask(session, asked, LINES_SHOWN, NULL) : NULL;
    for (size_t i = 0; i < json_count(programs) && i < SHOWN_MAX; i++) {
        json_object *program = json_object_array_get_idx(programs, i);
        json_each(answers, answer)
            if (json_equal(json_get(answer, "node"), json_get(program, "node")) &&
                json_equal(json_get(answer, "name"), json_get(program, "name")) &&
                json_set_string(program, "last_lines", json_get_string(answer, "last_lines")))
                return MEMORIES_NO_MEMORY;
    }
    return 0;
}

/* ---- Damaged data ---- */

/* New data, and those of a backup, are no node's fault. */
json_object *programs_signs_of_damage(const struct session *session)
{
    bool has_own_data = record_has_worked(session->record) && !pending_get(session->record, PENDING_RESTORING);
    return has_own_data ? json_get_object(session->topology->description, "signs_of_damage") : NULL;
}

static json_object *signs_for(const struct session *session, json_object *program)
{
    bool keeps_ending = json_get_int(program, "short_runs", 0) > 1;
    return keeps_ending ? json_get(programs_signs_of_damage(session), json_get_string(program, "name")) : NULL;
}

/* Whether the system has refused an operation, which says nothing about the data. */
static bool is_refusal(const char *line)
{
    static const char *const refusals[] = { "permission denied",     "operation not permitted",
                                            "read-only file system", "no space left on device",
                                            "disk quota exceeded",   "too many open files",
                                            "cannot allocate memory" };
    for (size_t i = 0; i < ARRAY_COUNT(refusals); i++)
        if (strcasestr(line, refusals[i]))
            return true;
    return false;
}

static bool shows_damage(const char *lines, const char *sign)
{
    AUTO_FREE char *copy = strdup(lines);
    for (char *rest = copy, *line; (line = strsep(&rest, "\n"));)
        if (strstr(line, sign) && (!is_refusal(line) || is_refusal(sign)))
            return true;
    return false;
}

/* For programs with their last lines. */
static int mark_damaged(const struct session *session, json_object *programs)
{
    int failed = 0;
    json_each(programs, program) {
        json_object *signs = signs_for(session, program);
        const char *lines = json_get_string(program, "last_lines");
        json_each_string_while(signs, sign, lines)
            failed |= shows_damage(lines, sign) ? json_set_bool(program, "damaged", true) : 0;
    }
    return failed;
}

bool program_has_damaged_data(struct session *session, json_object *resources, json_object *program)
{
    AUTO_JSON json_object *programs = signs_for(session, program) ? json_object_new_array() : NULL;
    return programs && !json_add(programs, json_ref(program)) && !add_last_lines(session, resources, programs) &&
           !mark_damaged(session, programs) && json_get_bool(program, "damaged", false);
}

bool program_lacks_disk_space(json_object *program)
{
    return strcasestr(json_get_string_or(program, "last_lines", ""), "no space left on device");
}

/* ---- In a status ---- */

static bool only_waits(json_object *program)
{
    return program_is_waiting(program) && !program_is_in_trouble(program);
}

static int blame_members(json_object *status, json_object *troubled)
{
    AUTO_JSON json_object *by_node = json_object_new_object();
    /* From the end, so that the first program of each node is what remains. */
    for (size_t i = json_count(troubled); i-- > 0;) {
        json_object *program = json_at(troubled, i);
        if (json_set(by_node, json_get_string(program, "node"), json_ref(program)))
            return MEMORIES_NO_MEMORY;
    }
    json_each(json_get_array(status, "members"), member) {
        json_object *program = json_get(by_node, json_get_string(member, "name"));
        AUTO_FREE char *why = program ? program_describe(program, true) : NULL;
        if (program && verdict_blame(member, why))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}

int programs_judge_status(struct session *session, json_object *resources, json_object *programs, json_object *status,
                          memories_error **error)
{
    AUTO_JSON json_object *troubled = find_all(programs, program_is_in_trouble);
    AUTO_JSON json_object *waiting = find_all(programs, only_waits);
    if (!troubled || !waiting || json_add_all(troubled, waiting))
        return error_no_memory(error);
    if (add_last_lines(session, resources, troubled) || mark_damaged(session, troubled) ||
        blame_members(status, troubled) || members_add_programs(status, programs))
        return error_no_memory(error);
    if (!json_count(troubled))
        return 0;
    json_object *first = json_object_array_get_idx(troubled, 0);
    bool is_starting = only_waits(first) && json_get_int(first, "up_ms", 0) < PROGRAM_STARTING_MS;
    AUTO_FREE char *why = program_describe(first, true);
    if (why && json_get_bool(first, "damaged", false)) {
        AUTO_FREE char *symptom = STEAL(why);
        why = text_format("%s; `memories heal %s` replaces the node", symptom, session->id);
    }
    int failed = json_set(status, "programs", json_ref(troubled)) ||
                 verdict_report(status, PART_SERVICE, is_starting ? CONDITION_STARTING : CONDITION_DEGRADED, why);
    return failed ? error_no_memory(error) : 0;
}

json_object *programs_refresh(struct session *session, const struct units_extra *extra, memories_error **error)
{
    return units_refresh(session, LINES_SHOWN, extra, error);
}

int programs_judge_units(struct session *session, json_object *resources, const struct units_extra *extra,
                         json_object *all, json_object *status, memories_error **error)
{
    if (!units_are_used(session))
        return 0;
    AUTO_JSON json_object *asked = json_object_new_array();
    AUTO_JSON json_object *programs = asked ? units_ask(session, resources, status, LINES_SHOWN, asked, extra) : NULL;
    if (!programs || json_add_all(asked, programs) || host_changes_report(status, session->id, asked) ||
        due_restarts_warn(status, session->id, asked) || path_check(session, resources, programs, status) ||
        json_add_all(all, programs))
        return error_no_memory(error);
    return programs_judge_status(session, resources, programs, status, error);
}

/* ---- In an error ---- */

json_object *programs_of_unhealthy_units(struct session *session, uint32_t lines)
{
    AUTO_JSON json_object *resources = exec_check(session, NULL) ? NULL : session_recorded(session, NULL);
    AUTO_JSON json_object *status = resources ? session_topology_status(session, resources, NULL, NULL) : NULL;
    return status ? units_ask(session, resources, status, lines, NULL, NULL) : NULL;
}

json_object *programs_of_failed_units(struct session *session, const memories_error *problem, uint32_t lines)
{
    return problem && problem->is_from_converge && units_are_used(session) ? programs_of_unhealthy_units(session, lines)
                                                                           : NULL;
}

/* message: the error's message, which may have said the same already. */
static void print_program(struct buffer *text, json_object *program, const char *message)
{
    AUTO_FREE char *title = program_describe(program, true);
    const char *lines = json_get_string(program, "last_lines");
    bool is_said = title && !strcmp(title, message);
    buffer_printf(text, "%s%s%s\n", is_said || !title ? "" : title, is_said || !title ? "" : "; ",
                  lines ? "its last log lines:" : "it has written no output");
    while (lines && *lines) {
        size_t length = strcspn(lines, "\n");
        buffer_printf(text, "  %.*s\n", (int)length, lines);
        lines += length + (lines[length] == '\n');
    }
}

static char *print_programs(json_object *programs, const char *message)
{
    struct buffer text = { 0 };
    for (size_t i = 0; i < json_count(programs) && i < SHOWN_MAX; i++)
        print_program(&text, json_object_array_get_idx(programs, i), message);
    if (text.length)
        buffer_truncate(&text, text.length - 1);
    return buffer_take(&text);
}

/* Whether a program may be the reason for this error. Others have other reasons, such as a wrong configuration. */
static bool may_be_a_program(int code)
{
    return code == MEMORIES_TIMEOUT || code == MEMORIES_FAILED || code == MEMORIES_TRANSIENT;
}

static bool are_on_one_node(json_object *programs)
{
    AUTO_JSON json_object *by_node = json_index(programs, "node");
    return by_node && json_object_object_length(by_node) == 1;
}

static bool is_of_user(json_object *program)
{
    return !text_begins_with(json_get_string(program, "name"), "memories-");
}

static bool has_failed_before(json_object *program)
{
    return json_get_int(program, "restarts", 0) && !json_says(program, "exit", "exit 0");
}

void programs_explain(struct session *session, memories_error **error)
{
    int code = memories_error_code(*error);
    if (!may_be_a_program(code))
        return;
    AUTO_JSON json_object *resources = session_recorded(session, NULL);
    AUTO_JSON json_object *programs = programs_of_failed_units(session, *error, LINES_SHOWN);
    if (!programs && resources)
        programs = programs_ask(session, resources, 0, NULL);
    AUTO_JSON json_object *shown = find_all(programs, program_is_in_trouble);
    if (!json_count(shown) && code == MEMORIES_FAILED && (*error)->is_from_converge) /* it may fail late in each run */
        json_replace(&shown, find_all(programs, has_failed_before));
    /* all programs run, and yet the topology waited too long: the last lines of a few may still help */
    bool are_few = json_count(programs) <= SHOWN_MAX;
    if (shown && !json_count(shown) && code == MEMORIES_TIMEOUT && (are_few || are_on_one_node(programs)))
        json_replace(&shown, are_few ? json_ref(programs) : find_all(programs, is_of_user));
    if (!json_count(shown) || add_last_lines(session, resources, shown))
        return;
    mark_damaged(session, shown);
    AUTO_FREE char *text = print_programs(shown, memories_error_message(*error));
    if (text)
        error_output(error, "%s", filter_text(session, text));
}
