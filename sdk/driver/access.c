/*
 * access.c - logins to rented machines, see driver.h
 *
 * A machine is known by its host key, never by its address, which a service may give to another customer. The first
 * login learns that key. It accepts any key, and then asks for the proof: a random text that only the machine's user
 * data and its label have. An impostor can't get the proof from the real machine, because a login by a public key is
 * bound to its own session. So no private host key has to travel in the user data.
 */
#include "sdk/driver/driver.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "plugins/providers/ssh/facts.h"
#include "plugins/providers/ssh/login.h"

#define CONTACT_TIMEOUT_MS 30000
#define KEY_BYTES_MAX 4096
#define KEY_LETTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/=- "

extern const char script_driver_keys[], script_driver_account[], script_driver_contact[];

static const char *const default_identities[] = { "id_ed25519", "id_ecdsa", "id_rsa", NULL };

static const char *account_of(const struct driver *driver)
{
    const char *account = json_get_string(json_get(driver->ssh->request, "login"), "user");
    return account ? account : "memories_login";
}

/* ---- Keys ---- */

static void add_variable(struct buffer *script, const char *name, const char *value)
{
    buffer_printf(script, "%s=", name);
    quote_shell(script, value ? value : "");
    buffer_add(script, "\n");
}

const char *access_keys_script(struct memories_call *call, const struct driver *driver, const char *login_key,
                               json_object *ssh_keys)
{
    struct buffer others = plugin_buffer(call), script = plugin_buffer(call);
    for (size_t i = 0; i < json_count(ssh_keys); i++)
        buffer_printf(&others, "%s%s", i ? "\n" : "", json_string_at(ssh_keys, i));

    buffer_add(&script, "set -e\n");
    add_variable(&script, "account", account_of(driver));
    add_variable(&script, "login_key", login_key);
    add_variable(&script, "other_keys", buffer_text(&others));
    buffer_add(&script, script_driver_keys);
    return others.failed ? NULL : buffer_text(&script);
}

const char *access_user_data(struct memories_call *call, const struct driver *driver, const char *login_key,
                             json_object *ssh_keys, const char *proof)
{
    const char *keys = access_keys_script(call, driver, login_key, ssh_keys);
    if (!keys)
        return NULL;

    struct buffer script = plugin_buffer(call);
    buffer_printf(&script, "#!/bin/sh\n%s", keys);
    add_variable(&script, "proof", proof);
    buffer_add(&script, script_driver_account);
    return buffer_text(&script);
}

static const char *identity_path(struct memories_call *call, const char *name, const char *suffix)
{
    const char *home = secure_getenv("HOME");
    return home ? plugin_format(call, "%s/.ssh/%s%s", home, name, suffix) : NULL;
}

/* The type and the key of a file's first line, without its comment; or NULL. */
static const char *read_public_key(struct memories_call *call, const char *path)
{
    FILE *file = path ? fopen(path, "re") : NULL;
    if (!file)
        return NULL;

    char type[64], key[KEY_BYTES_MAX];
    bool is_read = fscanf(file, "%63s %4095s", type, key) == 2;
    fclose(file);

    const char *line = is_read ? plugin_format(call, "%s %s", type, key) : NULL;
    return line && !line[strspn(line, KEY_LETTERS)] ? line : NULL;
}

json_object *access_own_keys(struct memories_call *call)
{
    AUTO_JSON json_object *keys = json_object_new_array();
    for (const char *const *name = default_identities; *name; name++) {
        const char *key = read_public_key(call, identity_path(call, *name, ".pub"));
        if (key && json_add_string(keys, key))
            return NULL;
    }
    return json_ref(keys);
}

/* ---- The options of ssh ---- */

/* ssh splits an option's value at spaces, and expands "%" in paths. */
static int add_identity(struct memories_call *call, json_object *options, const char *path)
{
    struct buffer option = plugin_buffer(call);
    buffer_add(&option, "-oIdentityFile=\"");
    for (; *path; path++) {
        if (*path == '%')
            buffer_add(&option, "%");
        if (*path == '"' || *path == '\\')
            buffer_add(&option, "\\");
        buffer_add_bytes(&option, path, 1);
    }
    buffer_add(&option, "\"");
    return option.failed || json_add_string(options, option.data);
}

/* The user's own keys follow the deployment's, which `recover` lacks. */
static int add_identities(struct memories_call *call, const struct driver *driver, json_object *options)
{
    json_object *files = json_get(json_get(driver->ssh->request, "login"), "identity_files");
    int failed = 0;
    for (size_t i = 0; i < json_count(files); i++)
        if (!access(json_string_at(files, i), F_OK))
            failed |= add_identity(call, options, json_string_at(files, i));

    for (const char *const *name = default_identities; *name; name++) {
        const char *path = identity_path(call, *name, "");
        if (path && !access(path, F_OK))
            failed |= add_identity(call, options, path);
    }
    return failed;
}

/* New reference; NULL: no memory. Without a host key, any key is accepted and none is saved. */
static json_object *options_for(struct memories_call *call, const struct driver *driver, json_object *machine,
                                const char *address)
{
    const char *name = json_get_string(machine, "name"), *host_key = json_get_string(machine, "host_key");
    const char *const words[] = {
        plugin_format(call, "-oHostName=%s", address),
        plugin_format(call, "-oPort=%d", (int)json_get_int(machine, "ssh_port", SSH_PORT)),
        plugin_format(call, "-oUser=%s", account_of(driver)),
        plugin_format(call, "-oHostKeyAlias=%s", name),
        host_key ? plugin_format(call, "-oKnownHostsCommand=/usr/bin/env echo %s %s", name, host_key)
                 : "-oKnownHostsCommand=none",
        host_key ? "-oStrictHostKeyChecking=yes" : "-oStrictHostKeyChecking=accept-new",
        "-oUserKnownHostsFile=/dev/null",
        "-oGlobalKnownHostsFile=/dev/null",
        "-oCheckHostIP=no",
        "-oUpdateHostKeys=no",
        "-oForwardAgent=no",
        "-oIdentitiesOnly=yes",
        "-oPreferredAuthentications=publickey",
    };

    AUTO_JSON json_object *options = json_object_new_array();
    for (size_t i = 0; i < sizeof words / sizeof *words; i++)
        if (!words[i] || json_add_string(options, words[i]))
            return NULL;
    return add_identities(call, driver, options) ? NULL : json_ref(options);
}

int access_register(struct memories_call *call, struct driver *driver, json_object *machine)
{
    const char *name = json_get_string(machine, "name"), *address = json_get_string(machine, "address");
    if (!name || !address || !json_get_string(machine, "host_key"))
        return 0;

    AUTO_JSON json_object *options = options_for(call, driver, machine, address);
    return !options || login_set_options(call, driver->ssh, name, options);
}

int32_t access_require_ssh(struct memories_call *call)
{
    static const char *const words[] = { "ssh", "-G", "-oKnownHostsCommand=none", "memories-machine", NULL };
    const struct memories_command command = plugin_command(NULL, words, NULL);
    const struct memories_command_result *result;
    int32_t code = plugin_run(call, &command, 1, &result);
    if (code || !result->exit_code)
        return code;

    return plugin_fail(call, MEMORIES_UNSUPPORTED, NULL,
                       "install the OpenSSH client, version 8.5 or later, or correct ~/.ssh/config",
                       "the ssh client on this computer is not usable: %s", plugin_run_problem(call, result));
}

/* ---- Finding out who answers ---- */

/* Any other failure is this machine's, or comes from a machine that has the pinned key. */
static bool shows_absence(const struct memories_command_result *result)
{
    static const char *const signs[] = { "ssh: connect to host ", "Host key verification failed",
                                         "during banner exchange", "kex_exchange_identification" };
    if (result->exit_code != SSH_FAILED || strstr(result->messages, "Network is unreachable"))
        return false;

    for (size_t i = 0; i < sizeof signs / sizeof *signs; i++)
        if (strstr(result->messages, signs[i]))
            return true;
    return false;
}

/* A connection that is shared would say nothing of the machine that has the address now. */
static const struct memories_command_result *run_contact(struct memories_call *call, struct driver *driver,
                                                         json_object *machine, const char *address)
{
    static const char *const own[] = { "-oControlPath=none", "-oConnectTimeout=5", "-oLogLevel=ERROR",
                                       "-oRemoteCommand=none", "-oClearAllForwardings=yes" };
    const size_t own_count = sizeof own / sizeof *own;
    AUTO_JSON json_object *options = options_for(call, driver, machine, address);
    const char **words = plugin_allocate(call, (own_count + json_count(options) + 1) * sizeof *words);
    if (!options || !words)
        return NULL;

    memcpy(words, own, sizeof own);
    for (size_t i = 0; i < json_count(options); i++)
        words[own_count + i] = json_string_at(options, i);

    const struct ssh_login login = { .destination = json_get_string(machine, "name"), .options = words };
    struct memories_command command = plugin_command(NULL, ssh_root_shell(call, &login), script_driver_contact);
    command.timeout_ms = CONTACT_TIMEOUT_MS;
    const struct memories_command_result *result;
    return command.words && !plugin_run(call, &command, 1, &result) ? result : NULL;
}

/* NULL also if it is empty. */
static const char *fact_of(struct memories_call *call, const char *output, const char *name)
{
    const char *fact = facts_next(call, &output, name);
    return fact && *fact ? fact : NULL;
}

static const char *judge_first_contact(struct memories_call *call, const char *output, const char *proof,
                                       const char *host_key)
{
    if (!proof)
        return "the driver's machine list lacks the machine's label " LABEL_PROOF;
    if (!text_equals(fact_of(call, output, "proof"), proof))
        return "a different machine responds at the machine's address";
    if (facts_next(call, &output, "booting"))
        return "cloud-init is still running";
    if (!host_key || host_key[strspn(host_key, KEY_LETTERS)])
        return "the machine has no public host key in /etc/ssh";
    return NULL;
}

static const char *problem_of(struct memories_call *call, json_object *machine,
                              const struct memories_command_result *result)
{
    if (!json_get(machine, "host_key") && strstr(result->messages, "Permission denied ("))
        return "the SSH key is refused, which is expected until the machine has run its user data";
    return login_problem(call, &(struct login){ .result = result });
}

struct contact access_contact(struct memories_call *call, struct driver *driver, json_object *machine,
                              const char *address, const char *proof)
{
    const struct memories_command_result *result = run_contact(call, driver, machine, address);
    if (!result)
        return (struct contact){ .problem = "the login was not attempted" };

    const char *output = result->output;
    if (result->exit_code || !facts_next(call, &(const char *){ output }, "complete"))
        return (struct contact){ .problem = problem_of(call, machine, result), .is_absent = shows_absence(result) };

    const char *addresses = fact_of(call, output, "addresses");
    struct contact contact = { .host_key = json_get_string(machine, "host_key"),
                               .login_key = fact_of(call, output, "login_key"),
                               .addresses = plugin_format(call, " %s ", addresses ? addresses : ""),
                               .source = fact_of(call, output, "source") };
    if (!contact.host_key) {
        contact.host_key = fact_of(call, output, "host_key");
        contact.problem = judge_first_contact(call, output, proof, contact.host_key);
    }
    if (!contact.addresses)
        contact.problem = "out of memory";
    return contact;
}
