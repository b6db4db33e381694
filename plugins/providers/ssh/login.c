/* login.c - runs scripts on hosts, see login.h */
#include "login.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define TURN_WAIT_S 3 /* at most, so that a read which hangs does not hold up the others */
#define TIMEOUT_MS 60000
#define OPTIONS_MAX 10 /* besides those of login_set_options */
/* A jump host drops some connections while ten others are logging in: MaxStartups in sshd_config(5). */
#define JUMPS_AT_ONCE 10
/* A socket's path has 107 bytes. Its name takes 29, and ssh appends 17 while it sets the socket up. */
#define SOCKET_DIRECTORY_BYTES_MAX 61

/* ---- The user's configuration ---- */

const char *login_destination(struct memories_call *call, const char *ssh, const char **port_option)
{
    const char *user = text_after(ssh, "ssh://"), *begin = user ? strchr(user, '[') : NULL;
    const char *end = begin ? strchr(begin, ']') : NULL;
    *port_option = end && end[1] == ':' ? plugin_format(call, "-oPort=%s", end + 2) : NULL;
    return end ? plugin_format(call, "%.*s%.*s", (int)(begin - user), user, (int)(end - begin - 1), begin + 1) : ssh;
}

int login_set_options(struct memories_call *call, struct provider *provider, const char *ssh, json_object *options)
{
    const char *text = plugin_json_text(call, options);
    if (!text)
        return MEMORIES_NO_MEMORY;
    if (text_equals(text, provider_recall(call, provider, "options", ssh)))
        return 0;

    provider_remember(provider, "options", ssh, text);
    provider_remember(provider, "settings", ssh, NULL);
    return 0;
}

/* A list of words that begins with `first` free places, followed by the destination's options and OPTIONS_MAX free
 * places. *next: the first of these. NULL: no memory. */
static const char **with_options(struct memories_call *call, struct provider *provider, const char *ssh, size_t first,
                                 const char ***next)
{
    const char *text = provider_recall(call, provider, "options", ssh);
    AUTO_JSON json_object *options = text ? json_tokener_parse(text) : NULL;
    size_t count = json_count(options);
    const char **words = plugin_allocate(call, (first + count + OPTIONS_MAX + 1) * sizeof *words);
    if (!words || (text && !options))
        return NULL;

    for (size_t i = 0; i < count; i++)
        words[first + i] = plugin_copy(call, json_string_at(options, i));
    *next = words + first + count;
    return words;
}

static const char *const *settings_command(struct memories_call *call, struct provider *provider, const char *ssh)
{
    const char **next, **words = with_options(call, provider, ssh, 2, &next);
    if (!words)
        return NULL;

    words[0] = "ssh";
    words[1] = "-G";
    next[0] = "--";
    next[1] = login_destination(call, ssh, &(const char *){ NULL });
    return words;
}

int32_t login_configure(struct memories_call *call, struct provider *provider, const struct login *logins, size_t count)
{
    struct memories_command *commands = plugin_allocate(call, (count + 1) * sizeof *commands);
    const struct memories_command_result **results = plugin_allocate(call, (count + 1) * sizeof *results);
    const char **questions = plugin_allocate(call, (count + 1) * sizeof *questions);
    if (!commands || !results || !questions)
        return plugin_no_memory(call);
    size_t asked = 0;
    for (size_t i = 0; i < count; i++) {
        if (!logins[i].ssh || provider_recall(call, provider, "settings", logins[i].ssh))
            continue;
        const char *const *words = settings_command(call, provider, logins[i].ssh);
        if (!words)
            return plugin_no_memory(call);
        questions[asked] = logins[i].ssh;
        commands[asked++] = plugin_command(NULL, words, NULL);
    }
    int32_t code = plugin_run(call, commands, asked, results);
    for (size_t i = 0; !code && i < asked; i++) {
        if (results[i]->error_code == MEMORIES_NOT_FOUND)
            return plugin_fail(call, MEMORIES_UNSUPPORTED, NULL, "install it: apt-get install openssh-client",
                               "the program ssh is missing on this machine");
        /* If ssh refuses its configuration, the login says why. */
        provider_remember(provider, "settings", questions[i], results[i]->output);
    }
    return code;
}

static const char *setting_in(struct memories_call *call, const char *settings, const char *name)
{
    const char *mark = plugin_format(call, "\n%s ", name);
    const char *value = settings && mark ? text_after(strstr(settings, mark), mark) : NULL;
    if (!value || text_begins_with(value, "none\n") || text_begins_with(value, "0\n"))
        return NULL;
    return plugin_format(call, "%.*s", (int)strcspn(value, "\n"), value);
}

const char *login_setting(struct memories_call *call, struct provider *provider, const char *ssh, const char *name)
{
    return setting_in(call, provider_recall(call, provider, "settings", ssh), name);
}

bool login_is_direct(struct memories_call *call, struct provider *provider, const char *ssh)
{
    return !login_setting(call, provider, ssh, "proxyjump") && !login_setting(call, provider, ssh, "proxycommand");
}

/* ---- Sharing connections ---- */

/* Whoever can put a socket there gets the nodes' secrets. */
static bool takes_sockets(const char *directory)
{
    struct stat info;
    return directory && *directory == '/' && strlen(directory) <= SOCKET_DIRECTORY_BYTES_MAX &&
           !strpbrk(directory, "%$\"'\\# \t\n") && !lstat(directory, &info) && S_ISDIR(info.st_mode) &&
           info.st_uid == geteuid() && !(info.st_mode & 077);
}

static const char *socket_directory(struct memories_call *call, const char *state)
{
    const char *runtime = secure_getenv("XDG_RUNTIME_DIR");
    if (takes_sockets(runtime))
        return runtime;
    if (takes_sockets(state))
        return state;
    const char *own = plugin_format(call, "/tmp/memories-ssh-%u", (unsigned)geteuid());
    if (own)
        mkdir(own, 0700);
    return takes_sockets(own) ? own : NULL;
}

/* Two machines may have one address behind different jump hosts, so all settings count. Each deployment has its own
 * connection, since sshd allows ten sessions on one. NULL: there is no place. */
static const char *socket_path(struct memories_call *call, const struct provider *provider, const char *ssh,
                               const char *settings)
{
    const char *state = json_get_string(provider->request, "state_dir");
    const char *directory = state && settings ? socket_directory(call, state) : NULL;
    if (!directory)
        return NULL;
    const char *whose = plugin_format(call, "%s %s %s", state, provider->deployment ? provider->deployment : "", ssh);
    const char *owner = provider_digest(call, whose, 12), *place = provider_digest(call, settings, 12);
    return owner && place ? plugin_format(call, "%s/ssh-%s%s", directory, owner, place) : NULL;
}

/* The user's socket serves if a connection is there, or one would stay in the background. Otherwise each step would log
 * in again, or the first one would not end while the relay uses its connection. */
static const char *users_socket(struct memories_call *call, const char *settings)
{
    const char *path = setting_in(call, settings, "controlpath");
    bool stays = !text_equals(setting_in(call, settings, "controlmaster"), "false") &&
                 !text_equals(setting_in(call, settings, "controlpersist"), "no");
    return path && (stays || !access(path, F_OK)) ? path : NULL;
}

/* An idle connection ends by itself and removes its socket, also if this process was killed. */
struct ssh_login login_way(struct memories_call *call, struct provider *provider, const char *ssh, bool is_background)
{
    const char **option, **options = with_options(call, provider, ssh, 0, &option);
    struct ssh_login way = { .destination = ssh, .options = options, .is_preexisting = true, .may_be_root = true };
    if (!options)
        return way;
    way.destination = login_destination(call, ssh, option);
    option += *option != NULL;
    const char *settings = provider_recall(call, provider, "settings", ssh);
    const char *interval = setting_in(call, settings, "serveraliveinterval");
    /* These are meant for a person's sessions. */
    *option++ = "-oRemoteCommand=none";
    *option++ = "-oClearAllForwardings=yes";
    *option++ = "-oPermitLocalCommand=no";
    /* That is how ssh reports QUIET, with which it would not say why a login fails. */
    if (text_equals(setting_in(call, settings, "loglevel"), "SILENT"))
        *option++ = "-oLogLevel=ERROR";
    /* Debian's ssh reports 300 where BatchMode is configured. */
    *option++ = plugin_format(call, "-oServerAliveInterval=%s", interval && strcmp(interval, "300") ? interval : "5");
    if (!setting_in(call, settings, "connecttimeout"))
        *option++ = "-oConnectTimeout=10";
    way.control_path = users_socket(call, settings);
    if (!way.control_path && is_background) {
        *option++ = "-oControlPath=none";
    } else if (!way.control_path && (way.control_path = socket_path(call, provider, ssh, settings))) {
        *option++ = plugin_format(call, "-oControlPath=%s", way.control_path);
        *option++ = "-oControlMaster=auto";
        *option++ = "-oControlPersist=15";
    }
    return way;
}

/* ---- Running ---- */

/* `MaxSessions 2` leaves one session beside the relay, so reads over open connections take turns. */
static int32_t run_together(struct memories_call *call, struct provider *provider, struct login *logins, size_t count)
{
    struct memories_command *commands = plugin_allocate(call, (count + 1) * sizeof *commands);
    const struct memories_command_result **results = plugin_allocate(call, (count + 1) * sizeof *results);
    if (!commands || !results)
        return plugin_no_memory(call);
    size_t used = 0, open_reads = 0;
    for (size_t i = 0; i < count; i++) {
        if (!logins[i].ssh)
            continue;
        const struct ssh_login way = login_way(call, provider, logins[i].ssh, false);
        const char *const *words = ssh_root_shell(call, &way);
        if (!words)
            return plugin_no_memory(call);
        commands[used] = plugin_command(NULL, words, logins[i].script);
        commands[used].max_output_bytes = logins[i].max_output_bytes;
        commands[used++].timeout_ms = logins[i].timeout_ms ? logins[i].timeout_ms : TIMEOUT_MS;
        open_reads += !logins[i].timeout_ms && way.control_path && !access(way.control_path, F_OK);
    }
    const struct timespec until = { .tv_sec = time(NULL) + TURN_WAIT_S };
    bool has_turn = used && open_reads == used && !pthread_mutex_timedlock(&provider->turn, &until);
    int32_t code = plugin_run(call, commands, used, results);
    if (has_turn)
        pthread_mutex_unlock(&provider->turn);
    for (size_t i = 0; !code && i < count; i++)
        logins[i].result = logins[i].ssh ? *results++ : NULL;
    return code;
}

int32_t login_run(struct memories_call *call, struct provider *provider, struct login *logins, size_t count)
{
    int32_t code = login_configure(call, provider, logins, count);
    for (size_t first = 0, end = 0; !code && first < count; first = end) {
        for (size_t jumps = 0; end < count && jumps < JUMPS_AT_ONCE; end++)
            jumps += logins[end].ssh && !login_is_direct(call, provider, logins[end].ssh);
        code = run_together(call, provider, logins + first, end - first);
    }
    return code;
}

const char *login_problem(struct memories_call *call, const struct login *login)
{
    const struct memories_command_result *result = login->result;
    if (result->exit_code == SSH_FAILED && !*result->messages)
        return "the connection was lost";
    char *text = plugin_copy(call, plugin_run_problem(call, result));
    if (!text)
        return "the host's response is incomplete";
    for (char *at = text; *at; at++)
        if (*at < ' ' || *at > '~')
            *at = '?';
    const char *said = result->exit_code > 0 ? text_after(strchr(text, ':'), ": ") : NULL;
    return said ? said : text;
}

int32_t login_code(const struct login *login)
{
    const struct memories_command_result *result = login->result;
    if (result->exit_code >= 0 && result->exit_code != SSH_FAILED)
        return MEMORIES_FAILED;
    bool is_denied =
        strstr(result->messages, "Permission denied (") || strstr(result->messages, "Host key verification failed");
    return is_denied ? MEMORIES_DENIED : MEMORIES_TRANSIENT;
}
