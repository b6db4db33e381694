/* work.c - the commands that change a whole deployment: deploy, update, heal, restore, rotate, stop, start,
 * restart, resume, delete */
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "cli/command.h"
#include "cli/configuration.h"
#include "cli/confirm.h"
#include "cli/project.h"
#include "cli/report.h"
#include "cli/terminal/when.h"
#include "cli/work.h"
#include "common/base/clock.h"
#include "common/base/json.h"
#include "common/product/project.h"
#include "common/product/wrap.h"

typedef const char *node_fn(const memories_deployment *deployment, size_t index);

/* "Label: a, b, c"; prints nothing if there are no nodes. */
static void print_nodes(const char *label, const memories_deployment *deployment, size_t count, node_fn *node)
{
    struct wrap wrap;
    FILE *out = wrap_begin(&wrap, stdout, WRAP_MESSAGE);
    for (size_t i = 0; i < count; i++) {
        const char *name = node(deployment, i);
        fprintf(out, "%s%s%s", i ? ", " : label, i ? "" : ": ", name ? name : "-");
    }
    if (count)
        fputc('\n', out);
    wrap_end(&wrap);
}

/* Prints the fields of the topology that print_deployment does not print. */
static int print_topology_fields(struct program *program, const memories_deployment *deployment)
{
    static const char *const known[] = {
        "deployment_id",  "id",           "name",          "type",         "provider",  "status",      "created_at",
        "notes",          "client",       "holder",        "instance_id",  "public_ip", "leader_node", "follower_nodes",
        "manager_nodes",  "worker_nodes", "manager_count", "worker_count", "services",  "topology",    "forgotten",
        "address_checks", "dns_records",  "restored",      "no_changes",   NULL
    };
    AUTO_JSON json_object *json = document_read(program, memories_deployment_json(deployment));
    if (!json)
        return EXIT_FAILED;
    print_other_fields(json, known);
    print_restored(stdout, json);
    print_dns_records(json);
    print_unchecked_addresses(json);
    return EXIT_OK;
}

/* Prints a deployment as the guide shows it, in the same order. Each topology has other fields. */
static int print_deployment(struct program *program, const memories_deployment *deployment)
{
    print_field("Deployment ID", memories_deployment_id(deployment));
    print_field("Instance ID", memories_deployment_instance_id(deployment));
    print_field("Public IP", memories_deployment_public_ip(deployment));
    print_field("Leader Node", memories_deployment_leader_node(deployment));
    print_nodes("Follower Nodes", deployment, memories_deployment_follower_node_count(deployment),
                memories_deployment_follower_node);
    print_nodes("Manager Nodes", deployment, memories_deployment_manager_node_count(deployment),
                memories_deployment_manager_node);
    print_nodes("Worker Nodes", deployment, memories_deployment_worker_node_count(deployment),
                memories_deployment_worker_node);
    int code = print_topology_fields(program, deployment);
    print_field("Status", memories_deployment_status(deployment));
    return code;
}

static bool lacks_data(const memories_deployment *deployment)
{
    AUTO_JSON json_object *json = deployment ? json_tokener_parse(memories_deployment_json(deployment)) : NULL;
    return json_count(json_get_array(json_get(json, "restored"), "missing"));
}

/* What a result in one line must not hide. Scripts expect no more than that line from a complete restore. */
static void print_remarks(const struct program *program, const memories_deployment *deployment)
{
    static const char *const ends_restore[] = { "restore", "resume", "wait", NULL };
    AUTO_JSON json_object *json = json_tokener_parse(memories_deployment_json(deployment));
    if (text_is_listed(program->command->name, ends_restore))
        print_restored(print_is_for_person() || lacks_data(deployment) ? stdout : stderr, json);
    if (json_get_object(json, "action_result"))
        print_other_fields(json_get(json, "action_result"), (const char *const[]){ NULL });
    json_each(json_get_array(json, "forgotten"), resource)
        print_field("Forgotten, may still exist", json_get_string(resource, "key"));
    print_unchecked_addresses(json);
}

/* done: a word such as "Stopped", to print only one line; NULL: print all fields. */
static int print_outcome(struct program *program, const memories_deployment *deployment, const char *done)
{
    if (program_has(program, OPTION_JSON))
        return print_document(program, memories_deployment_json(deployment), NULL);
    if (!done)
        return print_deployment(program, deployment);
    const char *id = memories_deployment_id(deployment), *status = memories_deployment_status(deployment);
    if (!work_is_over(deployment))
        wrap_printf(stdout, "Deployment %s: %s\n", id, status);
    else if (print_is_for_person() && !strcasecmp(done, status))
        wrap_printf(stdout, "%s deployment %s\n", done, id);
    else
        wrap_printf(stdout, "%s deployment %s: %s\n", done, id, status);
    print_remarks(program, deployment);
    return EXIT_OK;
}

static void report_no_changes(const struct program *program, const memories_deployment *deployment)
{
    AUTO_JSON json_object *json = json_tokener_parse(memories_deployment_json(deployment));
    if (json_get_string(json, "no_changes"))
        report_advice(program, "No changes: %s.", json_get_string(json, "no_changes"));
}

int work_finish(struct program *program, memories_deployment *deployment, const char *done, memories_error *error)
{
    int code = work_end(program, deployment, error);
    if (code == EXIT_OK)
        code = print_outcome(program, deployment, done);
    if (code == EXIT_OK)
        report_no_changes(program, deployment);
    memories_deployment_free(deployment);
    return code;
}

typedef memories_deployment *change_fn(memories_context *context, const char *id, uint32_t flags,
                                       memories_error **error);

/* Changes one deployment. all: the list that gets the result if there are several deployments and --json; NULL: the
 * result is printed. */
static int change_one(struct program *program, change_fn *function, const char *id, const char *done, json_object *all)
{
    memories_error *error = NULL;
    work_begin(program);
    memories_deployment *deployment = function(program->context, id, program_common_flags(program), &error);
    if (!all)
        return work_finish(program, deployment, done, error);
    int code = work_end(program, deployment, error);
    json_object *json = code == EXIT_OK ? json_tokener_parse(memories_deployment_json(deployment)) : NULL;
    if (json)
        json_object_array_add(all, json);
    memories_deployment_free(deployment);
    return code;
}

/* Changes the deployments one after the other. If one fails, the others still have their turn, and the exit code is
 * that of the failure. Ctrl-C ends all. */
static int change(struct program *program, change_fn *function, const char *done)
{
    const struct settings *settings = &program->settings;
    unsigned count = command_arguments_max(program->command) > 2 ? settings->argument_count : 1;
    AUTO_JSON json_object *all = count > 1 && program_has(program, OPTION_JSON) ? json_object_new_array() : NULL;
    int code = EXIT_OK;
    for (unsigned i = 0; i < count && !interrupt_signal(); i++) {
        int one = change_one(program, function, settings->arguments[i], done, all);
        code = code == EXIT_OK ? one : code;
    }
    if (all && json_object_array_length(all)) {
        int printed = print_json_object(program, all);
        code = code == EXIT_OK ? printed : code;
    }
    return code;
}

static json_object *archive_address(json_object *file)
{
    return json_get(json_get(json_get(json_get(file, "config"), "backup"), "archive"), "to");
}

/* Whether a new deployment has the name and the archive of the one whose data it gets. */
static bool resembles_original(struct program *program, const struct origin *origin, json_object *backup,
                               const memories_config *config)
{
    AUTO_CONFIG memories_config *original = memories_config_load_backup_file(program->context, origin->file, NULL);
    AUTO_JSON json_object *before = original ? document_take(memories_config_json(original)) : NULL;
    AUTO_JSON json_object *after = document_take(memories_config_json(config));
    json_object *address = archive_address(after);
    if (!address || !json_equal(json_get(after, "name"), json_get(backup, "name")))
        return false;
    return json_equal(address, archive_address(before)) || json_equal(address, json_get(backup, "archive"));
}

/* Only a person knows a recovery from a rehearsal. Returns the answer as a flag, or 0 if nobody was asked. */
static uint32_t ask_for_takeover(struct program *program, const struct origin *origin, const memories_config *config)
{
    bool is_decided = program_has(program, OPTION_TAKE_OVER_ARCHIVE) || program_has(program, OPTION_LEAVE_ARCHIVE);
    if (!origin->source || is_decided || !confirm_can_ask(program) || !confirm_was_typed())
        return 0;

    AUTO_JSON json_object *backup = json_tokener_parse(memories_backup_file_json(origin->file));
    const char *address = json_get_string(backup, "archive");
    if (!address || !resembles_original(program, origin, backup, config))
        return 0;

    bool takes = confirm_ask("take over the archive at %s, so that the original deployment can't write there any more? "
                             "Answer yes to replace a lost server, and no for a restore test.",
                             address);
    return takes ? MEMORIES_TAKE_OVER_ARCHIVE : MEMORIES_LEAVE_ARCHIVE;
}

int run_deploy(struct program *program)
{
    const struct settings *settings = &program->settings;
    memories_error *error = NULL;
    AUTO_CONFIG memories_config *config = NULL;
    if (program_has(program, OPTION_AT) && !program_has(program, OPTION_FROM))
        return report_usage(program, "--at needs --from ADDRESS");
    if (program_has(program, OPTION_PARTIAL) && !program_has(program, OPTION_FROM))
        return report_usage(program, "--partial needs --from ADDRESS");
    if (!settings->argument_count && !program_has(program, OPTION_FROM))
        return report_usage(program, "deploy needs FILE, --from BACKUP, or a " PROJECT_FILE " in this directory");

    AUTO_ORIGIN struct origin origin = { 0 };
    const char *path = settings->argument_count ? settings->arguments[0] : NULL;
    int code = configuration_open_from(program, path, &origin, &config);
    if (code != EXIT_OK)
        return code;

    uint32_t flags = program_common_flags(program) | ask_for_takeover(program, &origin, config);
    work_begin(program);
    memories_deployment *deployment = memories_deploy(program->context, config, flags, &error);
    return work_finish(program, deployment, NULL, error);
}

int run_update(struct program *program)
{
    const struct settings *settings = &program->settings;
    memories_error *error = NULL;
    AUTO_CONFIG memories_config *config = NULL;
    if (settings->argument_count < 2 && program_has(program, OPTION_ENV))
        return report_usage(
            program, "--env selects an environment in a configuration file, so FILE is required: memories update "
                     "ID FILE --env NAME");
    if (settings->argument_count < 2 && !program_has(program, OPTION_SET) && !program_has(program, OPTION_SECRET) &&
        !program_has(program, OPTION_SECRETS_FILE) && !program_has(program, OPTION_ALLOW_DOWNGRADE) &&
        !program_has(program, OPTION_TAKE_OVER_ARCHIVE) && !program_has(program, OPTION_REPAIR) &&
        !program_has(program, OPTION_REBUILD) && program_has(program, OPTION_ROLLBACK))
        return change(program, memories_roll_back, NULL);
    int code = settings->argument_count < 2 ? configuration_recorded(program, &config)
                                            : configuration_open(program, settings->arguments[1], &config);
    if (code != EXIT_OK)
        return code;
    work_begin(program);
    uint32_t flags = program_common_flags(program) | program_own_flags(program);
    if (!program_has(program, OPTION_NO_ROLLBACK))
        flags |= MEMORIES_ROLL_BACK_UNHEALTHY;
    memories_deployment *deployment = memories_update(program->context, settings->arguments[0], config, flags, &error);
    struct stat info;
    bool is_file = error && memories_error_code(error) == MEMORIES_NOT_FOUND && settings->argument_count < 2 &&
                   !stat(settings->arguments[0], &info) && S_ISREG(info.st_mode);
    bool is_stopped = deployment && text_equals(memories_deployment_status(deployment), "stopped");
    code = work_finish(program, deployment, NULL, error);
    if (is_stopped)
        report_advice(program, "The deployment is stopped. To start it, run: memories start %s",
                      settings->arguments[0]);
    if (is_file)
        report_advice(program,
                      "the first argument must be the deployment's name or id, not a file: memories update ID %s",
                      settings->arguments[0]);
    if (code == EXIT_OK && settings->argument_count < 2)
        project_advise_reading(program, settings->arguments[0]);
    return code;
}

/* Asks before nodes that were named are replaced with the only copy of data, and if that can't be found out. A
 * loss that was agreed to is allowed in *flags. */
static bool confirms_heal(struct program *program, const struct memories_heal_options *options, uint32_t *flags)
{
    if (!confirm_can_ask(program) || program_has(program, OPTION_ALLOW_DATA_LOSS) ||
        (!options->nodes && !options->force_new_cluster))
        return true;
    memories_error *error = NULL;
    AUTO_JSON json_object *plan =
        document_take(memories_plan_heal(program->context, program->settings.arguments[0], options, &error));
    json_object *losses = json_get_array(plan, "data_loss"), *first = json_at(losses, 0);
    bool confirmed = true;
    if (first)
        confirmed = confirm_ask("the data on %s%s will be deleted: %s; continue?", json_get_string(first, "node"),
                                json_count(losses) > 1 ? ", and other data," : "", json_get_string(first, "reason"));
    else if (error && memories_error_code(error) != MEMORIES_NOT_FOUND)
        confirmed =
            confirm_ask("can't determine which data would be lost (%s); continue?", memories_error_message(error));
    if (first && confirmed)
        *flags |= MEMORIES_ALLOW_DATA_LOSS;
    memories_error_free(error);
    return confirmed;
}

int run_heal(struct program *program)
{
    const struct settings *settings = &program->settings;
    memories_error *error = NULL;
    struct memories_heal_options options = MEMORIES_HEAL_OPTIONS_INIT;
    options.flags = program_own_flags(program);
    options.nodes = program_values(program, OPTION_LOST_NODE);
    options.disks = program_values(program, OPTION_DISK);
    options.force_new_cluster = program_value(program, OPTION_FORCE_NEW_CLUSTER);
    uint32_t flags = program_common_flags(program);
    if (!confirms_heal(program, &options, &flags))
        return report_problem(program, EXIT_FAILED, "save the data first with `memories backup`",
                              "nothing was replaced");
    work_begin(program);
    memories_deployment *deployment = memories_heal(program->context, settings->arguments[0], &options, flags, &error);
    return work_finish(program, deployment, "Healed", error);
}

/* Asks, on a terminal, whether this backup is the one that is meant. Returns the exit code. */
static int confirm_restore(struct program *program, const char *path, const struct origin *origin)
{
    memories_error *error = NULL;
    if (text_equals(path, "-") || text_equals(path, "/dev/stdin"))
        confirm_bypass_input();
    if (!confirm_can_ask(program)) {
        origin_tell(program, origin);
        return EXIT_OK;
    }
    memories_deployment *deployment = memories_show(program->context, program->settings.arguments[0], &error);
    if (!deployment)
        return report_error(program, error);
    AUTO_JSON json_object *backup = json_tokener_parse(memories_backup_file_json(origin->file));
    const char *id = memories_deployment_id(deployment), *name = memories_deployment_name(deployment);
    const char *saved_id = json_get_string(backup, "deployment_id"), *saved_name = json_get_string(backup, "name");
    const char *date = json_get_string(backup, "created_at");
    bool is_own = text_equals(saved_id, id), is_archive = json_get(backup, "archive");
    bool confirmed = confirm_ask("replace all data of %s with %s %s%s (%s%s%s), %s %s?", name ? name : id,
                                 is_own ? "its own" : "the", is_archive ? "archive" : "backup",
                                 is_own ? "" : " of another deployment", saved_name ? saved_name : "",
                                 saved_name ? ", " : "", saved_id ? saved_id : "?", is_archive ? "as of" : "made at",
                                 moment_in_full(date, clock_now_ms() * 1000).text);
    memories_deployment_free(deployment);
    return confirmed ? EXIT_OK
                     : report_problem(program, EXIT_FAILED,
                                      "to restore the backup as a new deployment, run `memories deploy --from FILE "
                                      "--name NEW`",
                                      "nothing was restored");
}

int run_restore(struct program *program)
{
    const struct settings *settings = &program->settings;
    struct memories_restore_options options = MEMORIES_RESTORE_OPTIONS_INIT;
    memories_error *error = NULL;
    const char *path = settings->argument_count > 1 ? settings->arguments[1] : NULL;
    if (!path && !program_has(program, OPTION_AT))
        return report_usage(program, "restore needs ID FILE, or ID --at TIME, as its arguments");
    AUTO_ORIGIN struct origin origin = { 0 };
    int code = origin_open(program, path, &origin);
    if (code == EXIT_OK)
        code = confirm_restore(program, path, &origin);
    if (code != EXIT_OK)
        return code;
    options.flags = program_common_flags(program);
    work_begin(program);
    memories_deployment *deployment =
        memories_restore_file(program->context, settings->arguments[0], origin.file, &options, &error);
    return work_finish(program, deployment, lacks_data(deployment) ? "Partly restored" : "Restored", error);
}

int run_rotate(struct program *program)
{
    memories_error *error = NULL;
    struct memories_rotate_options options = MEMORIES_ROTATE_OPTIONS_INIT;
    bool has_passwords = program_has(program, OPTION_PASSWORDS);
    options.flags = program_own_flags(program);
    work_begin(program);
    memories_deployment *deployment = memories_rotate(program->context, program->settings.arguments[0], &options,
                                                      program_common_flags(program), &error);
    return work_finish(program, deployment, has_passwords ? "Rotated the passwords of" : "Rotated the keys of", error);
}

int run_stop(struct program *program)
{
    return change(program, memories_stop, "Stopped");
}

int run_start(struct program *program)
{
    return change(program, memories_start, "Started");
}

/* The functions for restart and wait need more than an id and flags. The command line does not change while they run.
 */
static const struct program *wanted;

static memories_deployment *restart(memories_context *context, const char *id, uint32_t flags, memories_error **error)
{
    struct memories_restart_options options = MEMORIES_RESTART_OPTIONS_INIT;
    options.nodes = program_values(wanted, OPTION_RESTARTED_NODE);
    options.service = program_value(wanted, OPTION_RESTARTED_SERVICE);
    return memories_restart(context, id, &options, flags, error);
}

int run_restart(struct program *program)
{
    wanted = program;
    if (program_has(program, OPTION_RESTARTED_NODE) && program->settings.argument_count > 1)
        return report_usage(program, "--node can be used with only one ID");
    if (program_has(program, OPTION_RESTARTED_SERVICE) && program->settings.argument_count > 1)
        return report_usage(program, "--service can be used with only one ID");
    return change(program, restart, "Restarted");
}

static memories_deployment *await(memories_context *context, const char *id, uint32_t flags, memories_error **error)
{
    const char *status = text_after(program_value(wanted, OPTION_FOR), "status=");
    return memories_wait(context, id, status ? status : "running", error);
}

int run_wait(struct program *program)
{
    wanted = program;
    return change(program, await, "Waited for");
}

int run_resume(struct program *program)
{
    return change(program, memories_resume, "Resumed");
}

/* ---- delete ---- */

/* The deployment with this id or name, or else the only one whose id begins so. NULL: the library will refuse it. */
static const memories_deployment *find_named(const memories_deployment_list *list, const char *word)
{
    const memories_deployment *found = NULL;
    size_t beginnings = 0;
    for (size_t i = 0; i < memories_deployment_list_count(list); i++) {
        const memories_deployment *one = memories_deployment_list_at(list, i);
        const char *name = memories_deployment_name(one), *id = memories_deployment_id(one);
        if (!strcmp(id, word) || (name && !strcmp(name, word)))
            return one;
        if (!strncmp(id, word, strlen(word)) && !beginnings++)
            found = one;
    }
    return beginnings == 1 ? found : NULL;
}

/* list: NULL if it could not be read. A script is asked only if it gives the mere beginning of an id, or none. */
static bool confirms_deleting(const struct program *program, const memories_deployment_list *list, const char *word)
{
    const memories_deployment *found = list ? find_named(list, word) : NULL;
    if (list && !found)
        return true;
    const char *id = found ? memories_deployment_id(found) : word;
    const char *name = found ? memories_deployment_name(found) : NULL;
    bool is_named = !program->project.name && (text_equals(word, id) || text_equals(word, name));
    if (is_named && !confirm_was_typed())
        return true;
    const char *lost = "all its data and secrets, including any passphrase that is needed to decrypt its backups";
    return name ? confirm_ask("delete %s (%s) with %s?", id, name, lost) : confirm_ask("delete %s with %s?", id, lost);
}

/* All questions come before the first deletion. */
static bool confirms_delete(struct program *program)
{
    if (!confirm_can_ask(program))
        return true;
    memories_deployment_list *list = memories_list(program->context, NULL);
    bool confirmed = true;
    for (unsigned i = 0; confirmed && i < program->settings.argument_count; i++)
        confirmed = confirms_deleting(program, list, program->settings.arguments[i]);
    memories_deployment_list_free(list);
    return confirmed;
}

int run_delete(struct program *program)
{
    if (!confirms_delete(program))
        return report_problem(program, EXIT_FAILED, "to stop the deployment and keep its data, run `memories stop`",
                              "nothing was deleted");
    return change(program, memories_delete, "Deleted");
}
