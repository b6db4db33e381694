/* accounts.c - the accounts of a node's services, see accounts.h */
#include "sdk/kit/machine/accounts.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/fnv.h"
#include "common/base/json.h"
#include "common/product/container_ids.h"
#include "sdk/kit/quote.h"

#define OWN "own"
#define HASH_BYTES sizeof "-1a2b3c4d"

/* ---- Which ---- */

/* memories-etcd; of "Web.Server" memories-web-server-1a2b3c4d. The hash keeps apart names that are made short or
 * simple. */
static void name_own(const struct layout *layout, const char *service, char account[SETUP_ACCOUNT_BYTES])
{
    static const char simple[] = "abcdefghijklmnopqrstuvwxyz0123456789_-";
    size_t length = strlen(layout->stem);
    memcpy(account, layout->stem, length);
    account[length++] = '-';
    if (!service[strspn(service, simple)] && length + strlen(service) < SETUP_ACCOUNT_BYTES) {
        memcpy(account + length, service, strlen(service) + 1);
        return;
    }
    for (const char *at = service; *at && length < SETUP_ACCOUNT_BYTES - HASH_BYTES; at++) {
        char character = *at >= 'A' && *at <= 'Z' ? (char)(*at - 'A' + 'a') : *at;
        account[length++] = strchr(simple, character) ? character : '-';
    }
    snprintf(account + length, HASH_BYTES, "-%08x", (unsigned)fnv1a_32(service));
}

bool setup_account_of(const struct layout *layout, json_object *service, char account[SETUP_ACCOUNT_BYTES])
{
    const char *user = json_get_string(service, "user"), *name = json_get_string(service, "name");
    if (!user || !strcmp(user, "root"))
        return false;
    if (!strcmp(user, OWN))
        name_own(layout, name ? name : "", account);
    else
        snprintf(account, SETUP_ACCOUNT_BYTES, "%s", user);
    return true;
}

bool setup_account_is_apart(json_object *service)
{
    return json_get_bool(service, "apart", false);
}

/* The account of the service at `index`, unless it is apart, or an earlier one has the same. */
static bool is_next_account(const struct layout *layout, json_object *services, size_t index,
                            char account[SETUP_ACCOUNT_BYTES])
{
    char earlier[SETUP_ACCOUNT_BYTES];
    if (setup_account_is_apart(json_at(services, index)) ||
        !setup_account_of(layout, json_at(services, index), account))
        return false;
    for (size_t i = 0; i < index; i++)
        if (setup_account_of(layout, json_at(services, i), earlier) && !strcmp(earlier, account))
            return false;
    return true;
}

size_t setup_accounts_count(const struct layout *layout, json_object *services)
{
    char account[SETUP_ACCOUNT_BYTES];
    size_t count = 0;
    for (size_t i = 0; i < json_count(services); i++)
        count += is_next_account(layout, services, i, account);
    return count;
}

/* ---- Creating them ---- */

static void create_apart(struct buffer *script, const char *account)
{
    buffer_printf(script,
                  "id %s ||\n"
                  "    useradd --system --user-group --home-dir / --no-create-home --shell /usr/sbin/nologin %s ||\n"
                  "    fail \"the account %s can't be created\"\n",
                  account, account, account);
}

/* On a disk that goes from machine to machine, each file has to stay its account's. So ids follow from names, in the
 * range between those of people and subordinate ids. An account whose id is taken gets any. */
static const char fixed_ids[] =
    "id_of() { for name; do :; done; echo $((65536 + $(echo $name | cksum | cut -d ' ' -f 1) % 34464)); }\n"
    "groupadd() { command groupadd -g $(id_of \"$@\") \"$@\" || command groupadd \"$@\"; }\n"
    "useradd() { command useradd -u $(id_of \"$@\") \"$@\" || command useradd \"$@\"; }\n";

void setup_accounts_create(struct buffer *script, const struct layout *layout, json_object *services,
                           bool has_data_disk)
{
    char account[SETUP_ACCOUNT_BYTES];
    json_each(services, service)
        if (setup_account_is_apart(service) && setup_account_of(layout, service, account))
            create_apart(script, account);
    if (!setup_accounts_count(layout, services))
        return;
    buffer_add(script, has_data_disk ? fixed_ids : "");
    layout_add(script, layout,
               "getent group @stem@ || groupadd --system @stem@ ||\n"
               "    fail 'the group @stem@ can not be created'\n"
               "for account in");
    for (size_t i = 0; i < json_count(services); i++)
        if (is_next_account(layout, services, i, account))
            buffer_printf(script, " %s", account);
    layout_add(script, layout,
               "; do\n"
               "    id \"$account\" ||\n"
               "        useradd --system --gid @stem@ --home-dir @data@"
               " --no-create-home --shell /usr/sbin/nologin \"$account\" ||\n"
               "        fail \"the account $account can't be created\"\n"
               "done\n");
}

/* ---- What is theirs ---- */

/* Nothing here follows a link that a service may have laid: root would give away what it points to. */
static const char own_data[] = "$others -execdir chown -h \"$owner:@stem@\" {} +\n";
/* Before that. What an account has closed to its group stays closed: programs insist on it. */
static const char *const share_data[] = {
    "! -type l '(' $others -o -perm -g=r ! -perm -g=w ')' -execdir chmod g=u {} +\n",
    "-type d -perm -g=w ! -perm -g=s -execdir chmod g+s {} +\n",
};

static void append_find(struct buffer *script, const struct layout *layout, json_object *services, const char *rest)
{
    layout_add(script, layout, "find @data@ -xdev ");
    if (json_find_having(services, "is_container"))
        buffer_printf(script, "-uid +%u -prune -o ", CONTAINER_FIRST_ID - 1);
    layout_add(script, layout, rest);
}

/* A log that is there already must be root's own, or a service could have root write elsewhere. */
static const char own_logs[] =
    "do\n"
    "    log=@logs@/$name.log\n"
    "    [ \"$(stat -c %u:%h \"$log\" 2>/dev/null)\" = 0:1 ] || { rm -f \"$log\"; (set -C; : >\"$log\"); }\n"
    "done\n"
    "chgrp @stem@ @logs@\n";

/* Only files in the configuration directory count. A file elsewhere may belong to another program, such as sudo. */
static bool is_closed_configuration(const struct layout *layout, const char *path, json_object *file)
{
    const char *mode = json_get_string(file, "mode");
    bool is_closed = mode ? !(strtol(mode, NULL, 8) & 4) : json_get_string(file, "secret") != NULL;
    size_t length = strlen(layout->configuration);
    return is_closed && !strncmp(path, layout->configuration, length) && path[length] == '/' && !strstr(path, "/../");
}

static void append_file(struct buffer *script, const struct layout *layout, const char *path, json_object *file,
                        json_object *services)
{
    char account[SETUP_ACCOUNT_BYTES];
    const char *service = json_get_string(file, "service");
    if (!service)
        buffer_add(script, "own ");
    else
        buffer_printf(script, "chown %s ",
                      setup_account_of(layout, json_find(services, "name", service), account) ? account : "root");
    quote_shell(script, path);
    buffer_add(script, "\n");
}

static void append_files(struct buffer *script, const struct layout *layout, json_object *files, json_object *services)
{
    json_each(files, file) {
        const char *path = layout_expand(script->pool, layout, json_get_string_or(file, "path", ""));
        script->failed |= !path;
        if (path && is_closed_configuration(layout, path, file))
            append_file(script, layout, path, file, services);
    }
}

const char *setup_accounts_script(struct memories_call *call, const struct layout *layout, json_object *bootstrap)
{
    struct buffer script = plugin_buffer(call);
    json_object *services = json_get_array(bootstrap, "services");
    size_t count = setup_accounts_count(layout, services), first = 0;
    char owner[SETUP_ACCOUNT_BYTES], account[SETUP_ACCOUNT_BYTES];
    if (!count)
        return "";
    while (!is_next_account(layout, services, first, owner))
        first++;
    layout_printf(&script, layout,
                  "#!/bin/sh\n"
                  "PATH=/usr/sbin:/usr/bin:/sbin:/bin owner=%s\n"
                  "id \"$owner\" >/dev/null 2>&1 || exit 0\n"
                  "own() { chown \"$owner:@stem@\" \"$1\"%s; }\n",
                  owner, count > 1 ? " && chmod g+r \"$1\"" : "");
    append_files(&script, layout, json_get_array(bootstrap, "files"), services);
    buffer_add(&script, "others='");
    for (size_t i = 0; i < json_count(services); i++)
        if (is_next_account(layout, services, i, account))
            buffer_printf(&script, "! -user %s ", account);
    buffer_add(&script, "'\n");
    for (size_t i = 0; count > 1 && i < ARRAY_COUNT(share_data); i++)
        append_find(&script, layout, services, share_data[i]);
    append_find(&script, layout, services, own_data);
    buffer_add(&script, "for name in");
    json_each(services, service)
        buffer_printf(&script, " %s", json_get_string(service, "name"));
    buffer_add(&script, "; ");
    layout_add(&script, layout, own_logs);
    buffer_printf(&script, "chmod %s %s\n", *layout->readers ? "1770" : "1775", layout->logs);
    return buffer_text(&script);
}
