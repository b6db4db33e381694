/* ssh.c - logins by the system's ssh, see <memories/kit/ssh.h> */
#include <memories/kit/ssh.h>

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "sdk/kit/machine/setup.h"

#define OUTPUT_MARK "memories-output-begins"

/* Runs its arguments, and passes on their exit code and what they print after the mark. `read` takes no byte beyond a
 * line, but has no limit for its length. */
static const char skip_greeting[] =
    "skip() (\n"
    "    ulimit -v 65536\n"
    "    while read -r line; do [ \"$line\" != " OUTPUT_MARK " ] || exit 0; done\n"
    "    exit 1\n"
    ")\n"
    "exec 3>&1\n"
    "code=$({ { \"$@\" 3>&- 4>&-; echo $? >&4; } | { skip && cat; } >&3; } 4>&1) || [ \"$code\" != 0 ] ||\n"
    "    { echo 'the login has not run the command' >&2; exit 1; }\n"
    "exit \"$code\"\n";

struct manner {
    bool has_terminal;
    bool is_unattended; /* else ssh may ask for a password or about a host key, and waits longer for a lost machine */
    bool accepts_new_key;
    json_object *own_key; /* "login" of the request, or NULL */
};

static int add_option(json_object *words, const char *option)
{
    return json_add_string(words, "-o") || json_add_string(words, option);
}

/* ssh splits an option's value at spaces, and expands "%" in paths. */
static int add_path_option(struct memories_call *call, json_object *words, const char *name, const char *path)
{
    struct buffer text = plugin_buffer(call);
    buffer_printf(&text, "%s=\"", name);
    for (; path && *path; path++)
        buffer_printf(&text, "%s%c", *path == '%' ? "%" : *path == '"' || *path == '\\' ? "\\" : "", *path);
    buffer_add(&text, "\"");
    const char *option = buffer_text(&text);
    return !option || add_option(words, option);
}

/* The deployment has a list of host keys of its own, to which the first login from this machine adds a node's. */
static int add_own_key(struct memories_call *call, json_object *words, json_object *own_key)
{
    json_object *files = json_get_array(own_key, "identity_files");
    int failed = add_option(words, "IdentitiesOnly=yes") ||
                 add_path_option(call, words, "UserKnownHostsFile", json_get_string(own_key, "known_hosts"));
    int timeout_s = (int)json_get_int(own_key, "connect_timeout_s", 0);
    if (!failed && timeout_s)
        failed = add_option(words, plugin_format(call, "ConnectTimeout=%d", timeout_s));
    json_each_string_while(files, file, !failed)
        failed = add_path_option(call, words, "IdentityFile", file);
    return failed;
}

/* All up to the destination. ssh takes the first value of an option, so the provider's come first. */
static int add_login(struct memories_call *call, json_object *words, const struct ssh_login *login,
                     struct manner manner)
{
    int failed = json_add_string(words, "ssh") || json_add_string(words, manner.has_terminal ? "-t" : "-T");
    for (const char *const *option = login->options; option && *option; option++)
        failed |= json_add_string(words, *option);
    if (manner.is_unattended)
        failed |= add_option(words, "BatchMode=yes");
    if (manner.has_terminal) /* or ssh ends the output with "Connection to HOST closed." */
        failed |= add_option(words, "LogLevel=ERROR");
    /* A cloud's network forgets a silent connection, such as that of a long command. */
    failed |= add_option(words, manner.is_unattended ? "ServerAliveInterval=20" : "ServerAliveInterval=60");
    if (manner.own_key)
        failed |= add_own_key(call, words, manner.own_key);
    if (manner.accepts_new_key)
        failed |= add_option(words, "StrictHostKeyChecking=accept-new");
    if (login->host_key_alias)
        failed |= add_option(words, plugin_format(call, "HostKeyAlias=%s", login->host_key_alias));
    const char *user = manner.own_key ? json_get_string(manner.own_key, "user") : login->user;
    if (user)
        failed |= json_add_string(words, "-l") || json_add_string(words, user);
    return failed || json_add_string(words, "--") || json_add_string(words, login->destination);
}

/* How a line for the login shell begins whose further words root runs. That shell need not be a POSIX one. */
static const char *as_root(const struct ssh_login *login)
{
    return login->may_be_root ? "exec sh -c '[ \"$(id -u)\" = 0 ] || exec sudo -n -- \"$@\"; exec \"$@\"' sh"
                              : "exec sudo -n --";
}

/* A word for the login shell. fish takes a backslash for an escape even between single quotes. */
static void add_word(struct buffer *line, const char *word)
{
    buffer_add(line, "'");
    for (; *word; word++) {
        if (*word == '\'' || *word == '\\')
            buffer_printf(line, "'\\%c'", *word);
        else
            buffer_add_bytes(line, word, 1);
    }
    buffer_add(line, "'");
}

/* A line of sh for any login shell: between quotes, csh takes no line break and expands "!". */
static const char *for_any_shell(struct memories_call *call, const char *text)
{
    struct buffer line = plugin_buffer(call);
    buffer_add(&line, "exec sh -c 'eval \"$(printf %b \"$1\")\"' sh '");
    for (; *text; text++) {
        if (strchr("'\\!\n", *text))
            buffer_printf(&line, "\\0%03o", (unsigned)*text);
        else
            buffer_add_bytes(&line, text, 1);
    }
    buffer_add(&line, "'");
    return buffer_text(&line);
}

/* ssh hands over no more than one line. start: how that begins, for the login shell. */
static const char *line_of(struct memories_call *call, const struct ssh_login *login, const char *start,
                           json_object *command)
{
    struct buffer line = plugin_buffer(call);
    if (!start)
        return NULL;
    buffer_add(&line, start);
    json_each_string(command, word) {
        buffer_add(&line, " ");
        add_word(&line, word);
    }
    const char *text = buffer_text(&line);
    return text && login->is_preexisting && strpbrk(text, "!\n") ? for_any_shell(call, text) : text;
}

static const char *enter_line(struct memories_call *call, json_object *request, const struct ssh_login *login,
                              const struct layout *layout)
{
    AUTO_JSON json_object *command = json_object_new_array();
    if (setup_enter(call, layout, request, command))
        return NULL;
    return line_of(call, login, plugin_format(call, "%s sh -c 'cd %s && exec \"$@\"' sh", as_root(login), layout->data),
                   command);
}

static struct manner manner_of(json_object *request, const struct ssh_login *login)
{
    json_object *own_key = json_get_object(request, "login");
    return (struct manner){
        .has_terminal = json_get_bool(request, "terminal", false),
        .is_unattended = json_get_bool(request, "unattended", false),
        .accepts_new_key = !login->is_preexisting && (own_key || json_get_bool(request, "new_machine", false)),
        .own_key = own_key,
    };
}

/* ssh has one exit code for all its own failures, and does not translate its messages. */
static int add_failures(json_object *result)
{
    json_object *failures = json_set_new_object(result, "failures");
    return json_set_int(failures, "exit_code", 255) | json_set_string(failures, "denied", "Permission denied (") |
           json_set_string(failures, "untrusted", "Host key verification failed") |
           json_set_string(failures, "hint", "check that port 22 is open and that ssh can log in without a prompt");
}

int32_t ssh_enter(struct memories_call *call, json_object *request, const struct ssh_login *login)
{
    if (!login->destination)
        return plugin_fail(call, MEMORIES_CONFLICT, NULL, NULL, "the node has no address");
    struct layout layout;
    int32_t code = layout_init(call, login->layout, &layout);
    if (code)
        return code;
    const struct manner manner = manner_of(request, login);
    AUTO_JSON json_object *result = json_object_new_object();
    json_object *words = json_set_new_array(result, "command");
    const char *line = enter_line(call, request, login, &layout);
    int failed = 0;
    /* What the login's startup files print must not get into a backup. A person's command stays ssh itself, so that
     * signals reach it. */
    if (line && login->is_preexisting && manner.is_unattended && !manner.has_terminal) {
        line = plugin_format(call, "echo; echo " OUTPUT_MARK "; %s", line);
        failed = json_add_string(words, "sh") || json_add_string(words, "-c") ||
                 json_add_string(words, skip_greeting) || json_add_string(words, "sh");
    }
    failed = failed || add_login(call, words, login, manner) || json_add_string(words, line) || add_failures(result);
    return plugin_result(call, failed ? NULL : STEAL(result));
}

int32_t ssh_tunnel(struct memories_call *call, json_object *request, const struct ssh_login *login)
{
    if (!login->destination)
        return plugin_fail(call, MEMORIES_CONFLICT, NULL, NULL, "the node has no address");
    AUTO_JSON json_object *result = json_object_new_object();
    json_object *words = json_set_new_array(result, "command");
    /* The login's own PATH may lead to a Python that is slow to start, or too old. */
    const char *line = line_of(call, login, "exec env PATH=/usr/bin:/usr/local/bin:/bin", json_get(request, "command"));
    int failed = !line || add_login(call, words, login, manner_of(request, login)) || json_add_string(words, line) ||
                 (login->control_path && json_set_string(result, "shared_socket", login->control_path));
    return plugin_result(call, failed ? NULL : STEAL(result));
}

const char *const *ssh_root_shell(struct memories_call *call, const struct ssh_login *login)
{
    AUTO_JSON json_object *list = json_object_new_array();
    if (add_login(call, list, login, (struct manner){ .is_unattended = true }) ||
        json_add_string(list, plugin_format(call, "%s sh", as_root(login))))
        return NULL;
    size_t count = json_count(list);
    const char **words = plugin_allocate(call, (count + 1) * sizeof *words);
    if (!words)
        return NULL;
    for (size_t i = 0; i < count; i++)
        if (!(words[i] = plugin_copy(call, json_string_at(list, i))))
            return NULL;
    words[count] = NULL;
    return words;
}
