/* unit.c - the systemd unit of one state directory, see unit.h */
#include "agent/systemd/unit.h"

#include <ctype.h>
#include <inttypes.h>
#include <pwd.h>
#include <string.h>

#include "agent/systemd/install.h"
#include "common/base/buffer.h"
#include "common/base/fnv.h"
#include "common/base/json.h"
#include "common/base/utf8.h"

#define FIRST_LINE "# Written by `memories agent --install`, which also replaces it. Add to it with `systemctl edit`.\n"

/* ---- Name and place ---- */

static const char *absolute_variable(const char *name)
{
    const char *value = secure_getenv(name);
    return value && *value == '/' ? value : NULL;
}

static char *name_of(const char *state_dir, const char *home)
{
    AUTO_FREE char *usual = text_format("%s/.local/state/memories", home);
    AUTO_FREE char *canonical = usual ? path_canonical(usual) : NULL;
    if (canonical && strcmp(canonical, state_dir) == 0)
        return strdup("memories-agent");
    return text_format("memories-agent-%08" PRIx32, fnv1a_32(state_dir));
}

bool unit_init(struct unit *unit, const char *state_dir)
{
    *unit = (struct unit){ .is_system = geteuid() == 0, .state_dir = path_canonical(state_dir) };
    /* The account's comes first, so that a directory's unit has the same name in every shell. */
    const struct passwd *account = getpwuid(geteuid());
    const char *home = account ? account->pw_dir : absolute_variable("HOME");
    if (!home)
        return complain("this user has no home directory in which to install the systemd unit; set HOME");
    AUTO_FREE char *name = unit->state_dir ? name_of(unit->state_dir, home) : NULL;
    const char *chosen = unit->is_system ? "/etc" : absolute_variable("XDG_CONFIG_HOME");
    AUTO_FREE char *directory = chosen ? strdup(chosen) : text_format("%s/.config", home);
    if (!name || !directory)
        return complain("out of memory");
    unit->name = text_format("%s.service", name);
    unit->path = text_format("%s/systemd/%s/%s.service", directory, unit->is_system ? "system" : "user", name);
    unit->environment_path = text_format("%s/memories/%s.env", directory, name);
    return unit->name && unit->path && unit->environment_path ? true : complain("out of memory");
}

void unit_clear(struct unit *unit)
{
    free(unit->state_dir);
    free(unit->name);
    free(unit->path);
    free(unit->environment_path);
}

/* ---- Text ---- */

/* How a setting takes characters literally: see systemd.syntax(7), and "Command lines" in systemd.service(5). */
struct syntax {
    const char *quote, *doubled, *escaped;
};
static const struct syntax as_word = { "\"", "%", "\"\\" };
static const struct syntax as_argument = { "\"", "%$", "\"\\" };
static const struct syntax as_pattern = { "", "%", "*?[{\\" };

struct writer {
    struct buffer text;
    const char *refused; /* a value that no unit file can have */
};

static void add(struct writer *writer, const char *before, const char *value, const struct syntax *syntax)
{
    if (!utf8_is_valid(value, strlen(value)))
        writer->refused = value;
    buffer_printf(&writer->text, "%s%s", before, syntax->quote);
    for (const char *at = value; *at; at++) {
        if (iscntrl((unsigned char)*at))
            writer->refused = value;
        if (strchr(syntax->escaped, *at))
            buffer_add(&writer->text, "\\");
        if (strchr(syntax->doubled, *at))
            buffer_add_bytes(&writer->text, at, 1);
        buffer_add_bytes(&writer->text, at, 1);
    }
    buffer_add(&writer->text, syntax->quote);
}

static void add_unit_section(struct writer *writer, const struct unit *unit)
{
    buffer_add(&writer->text, "[Unit]");
    add(writer, "\nDescription=memories agent for ", unit->state_dir, &as_word);
    buffer_add(&writer->text, "\nDocumentation=man:memories-agent(1)\nStartLimitIntervalSec=0");
    if (!unit->is_system)
        return;
    buffer_add(&writer->text, "\nWants=network-online.target\nAfter=network-online.target");
    add(writer, "\nRequiresMountsFor=", unit->state_dir, &as_word);
}

static void add_service_section(struct writer *writer, const struct unit *unit, json_object *command,
                                json_object *variables)
{
    buffer_add(&writer->text, "\n\n[Service]\nType=notify");
    add(writer, "\nExecStart=", json_string_at(command, 0), &as_word);
    for (size_t i = 1; i < json_count(command); i++)
        add(writer, " ", json_string_at(command, i), &as_argument);
    json_each_string(variables, variable)
        add(writer, "\nEnvironment=", variable, &as_word);
    add(writer, "\nEnvironmentFile=-", unit->environment_path, &as_pattern);
    buffer_add(&writer->text, "\nRestart=always\n"
                              "RestartSec=5\n"
                              "WatchdogSec=5min\n"
                              "# Nodes on this machine that the agent has started may be among the unit's processes.\n"
                              "# They are to outlive the agent, and to run as they would without it.\n"
                              "KillMode=process\n"
                              "OOMPolicy=continue\n"
                              "TasksMax=infinity");
}

static void refuse(const char *value)
{
    AUTO_FREE char *shown = utf8_repair(value);
    if (shown)
        text_make_line(shown, strlen(shown));
    complain("a systemd unit can't contain \"%s\": the value has a control character or is not UTF-8; choose another "
             "value",
             shown ? shown : "");
}

char *unit_text(const struct unit *unit, json_object *command, json_object *variables)
{
    if (strpbrk(json_string_at(command, 0), "\"'\\")) {
        complain("systemd can't run a program with quotes or backslashes in its path, such as %s; install memories "
                 "somewhere else",
                 json_string_at(command, 0));
        return NULL;
    }
    struct writer writer = { 0 };
    buffer_add(&writer.text, FIRST_LINE);
    add_unit_section(&writer, unit);
    add_service_section(&writer, unit, command, variables);
    buffer_printf(&writer.text, "\n\n[Install]\nWantedBy=%s.target\n", unit->is_system ? "multi-user" : "default");
    AUTO_FREE char *text = writer.text.data;
    if (writer.refused)
        refuse(writer.refused);
    else if (writer.text.failed)
        complain("out of memory");
    else
        return STEAL(text);
    return NULL;
}

bool unit_text_is_generated(const char *text)
{
    return text_begins_with(text, FIRST_LINE);
}
