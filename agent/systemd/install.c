/* install.c - --install and --uninstall, see install.h */
#include "agent/systemd/install.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "agent/base/files.h"
#include "agent/systemd/unit.h"
#include "common/base/buffer.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/product/wrap.h"
#include "common/service/program/text_file.h"

/* ---- The unit file ---- */

/* *text stays NULL if there is none. The caller frees it, also after a failure. */
static bool read_file(const struct unit *unit, char **text)
{
    struct stat file;
    struct problem problem = { 0 };
    if (lstat(unit->path, &file) != 0 && errno == ENOENT)
        return true;
    if (text_file_read(unit->path, text, &problem))
        return complain("can't read %s: %s", unit->path, problem.message);
    return unit_text_is_generated(*text) ||
           complain("%s masks the systemd unit, or was not written by --install\nThe file was not changed; move "
                    "it away first, and run the command again.",
                    unit->path);
}

/* systemd warns of a unit file that others can't read. */
static bool write_file(const struct unit *unit, const char *text)
{
    int failed = file_replace(unit->path, text);
    if (!failed && chmod(unit->path, 0644) != 0)
        failed = errno;
    return !failed || complain("can't write %s: %s", unit->path, strerror(failed));
}

/* Whether the unit is no longer in this state. systemctl also fails for one that it could not load. */
static bool undo(const struct unit *unit, const char *verb, const char *question)
{
    return manager_try(unit, verb, unit->name) || !manager_try(unit, question, unit->name) ||
           manager_do(unit, verb, unit->name);
}

/* The file goes last, so that this can be repeated. */
static bool take_away(const struct unit *unit)
{
    if (!undo(unit, "stop", "is-active") || !undo(unit, "disable", "is-enabled"))
        return false;
    manager_try(unit, "reset-failed", unit->name);
    if (unlink(unit->path) != 0 && errno != ENOENT)
        return complain("can't remove %s: %s", unit->path, strerror(errno));
    return manager_do(unit, "daemon-reload", NULL);
}

/* ---- Installing ---- */

struct installation {
    struct unit unit;
    char *text;
    char *former_text; /* NULL: there was no unit */
    bool was_active, was_enabled;
    json_object *withheld; /* the names of variables */
};

static void installation_clear(struct installation *installation)
{
    unit_clear(&installation->unit);
    free(installation->text);
    free(installation->former_text);
    json_object_put(installation->withheld);
}

/* New reference; NULL with errno. */
static json_object *command_of(const struct settings *settings, json_object *options)
{
    AUTO_FREE char *program = realpath("/proc/self/exe", NULL);
    AUTO_FREE char *state_dir = program ? text_format("--state-dir=%s", settings->state_dir) : NULL;
    AUTO_JSON json_object *command = json_object_new_array();
    int failed = !state_dir || json_add_string(command, program) || json_add_string(command, state_dir);
    return failed || json_add_all(command, options) ? NULL : STEAL(command);
}

static bool compose(struct installation *installation, const struct settings *settings, json_object *options)
{
    AUTO_JSON json_object *variables = json_object_new_array();
    installation->withheld = json_object_new_array();
    AUTO_JSON json_object *command = command_of(settings, options);
    if (!command || !environment_sort(environ, variables, installation->withheld))
        return complain("can't determine the paths for the systemd unit: %s", strerror(errno));
    installation->text = unit_text(&installation->unit, command, variables);
    return installation->text != NULL;
}

/* Whether an agent could look after the state directory now. Returns an exit status. */
static int check_directory(const struct settings *settings)
{
    AUTO_ERROR memories_error *error = NULL;
    memories_context *context = settings_new_context(settings, &error);
    int failed = context ? memories_care_begin(context, &error) : MEMORIES_FAILED;
    memories_context_free(context);
    if (!failed)
        return EXIT_SUCCESS;
    AUTO_FREE char *text = text_of_error(error);
    complain("%s", text ? text : memories_error_message(error));
    return failed == MEMORIES_BUSY ? EXIT_BUSY : EXIT_FAILURE;
}

/* Changes nothing of systemd's. Returns an exit status. */
static int prepare(struct installation *installation, const struct settings *settings, json_object *options)
{
    struct unit *unit = &installation->unit;
    if (!unit_init(unit, settings->state_dir) || !compose(installation, settings, options) || !manager_check(unit) ||
        !read_file(unit, &installation->former_text))
        return EXIT_FAILURE;
    installation->was_active = manager_try(unit, "is-active", unit->name);
    installation->was_enabled = manager_try(unit, "is-enabled", unit->name);
    return installation->was_active ? EXIT_SUCCESS : check_directory(settings);
}

/* It is enabled by its path, because the manager may have another XDG_CONFIG_HOME than this process. */
static bool activate(const struct unit *unit)
{
    return manager_do(unit, "enable", unit->path) && manager_do(unit, "daemon-reload", NULL) && manager_restart(unit);
}

static bool bring_back_former(const struct installation *installation)
{
    const struct unit *unit = &installation->unit;
    return write_file(unit, installation->former_text) && manager_do(unit, "daemon-reload", NULL) &&
           (installation->was_active ? manager_restart(unit) : manager_do(unit, "stop", unit->name)) &&
           (installation->was_enabled || manager_do(unit, "disable", unit->name));
}

static void go_back(const struct installation *installation)
{
    if (installation->former_text ? bring_back_former(installation) : take_away(&installation->unit))
        fputs(installation->former_text ? "The previous unit was restored.\n" : "Nothing is installed.\n", stderr);
}

static void tell_withheld(const struct installation *installation)
{
    const struct unit *unit = &installation->unit;
    AUTO_BUFFER struct buffer names = { 0 };
    json_each_string(installation->withheld, name)
        buffer_printf(&names, " %s", name);
    if (names.data)
        complain("warning: these variables may contain secrets, and are not written to the unit:%s\nIf the agent "
                 "needs them, write lines NAME=VALUE to %s, with mode 0600, and run: systemctl%s restart %s",
                 names.data, unit->environment_path, manager_option(unit), unit->name);
}

int install_unit(const struct settings *settings, json_object *options)
{
    __attribute__((cleanup(installation_clear))) struct installation installation = { 0 };
    const struct unit *unit = &installation.unit;
    int refused = prepare(&installation, settings, options);
    if (refused)
        return refused;
    if (!write_file(unit, installation.text))
        return EXIT_FAILURE;
    if (!activate(unit)) {
        go_back(&installation);
        return EXIT_FAILURE;
    }
    wrap_printf(stdout, "%s %s\nThe agent manages the deployments of %s.\nIts log: journalctl %s %s\n",
                installation.former_text ? "Replaced" : "Installed", unit->path, settings->state_dir,
                unit->is_system ? "--unit" : "--user-unit", unit->name);
    if (!unit->is_system && !manager_lingers() && manager_enable_lingering())
        wrap_printf(stdout, "Lingering is now enabled for this user, so that the agent runs without a login.\n");
    tell_withheld(&installation);
    return EXIT_SUCCESS;
}

/* ---- Uninstalling ---- */

int uninstall_unit(const struct settings *settings)
{
    __attribute__((cleanup(unit_clear))) struct unit unit = { 0 };
    AUTO_FREE char *text = NULL;
    if (!unit_init(&unit, settings->state_dir) || !read_file(&unit, &text))
        return EXIT_FAILURE;
    if (!text) {
        wrap_printf(stdout, "No unit is installed for %s: there is no %s (the systemd unit file).\n",
                    settings->state_dir, unit.path);
        return EXIT_SUCCESS;
    }
    if (!manager_check(&unit) || !take_away(&unit))
        return EXIT_FAILURE;
    wrap_printf(stdout, "Removed %s\nThe deployments keep running, but no agent manages them.\n", unit.path);
    if (access(unit.environment_path, F_OK) == 0)
        wrap_printf(stdout, "Your environment file %s was not removed.\n", unit.environment_path);
    return EXIT_SUCCESS;
}
