/* listing.c - the service's machines, by one checked list for all who ask at about the same time, see driver.h */
#include "sdk/driver/driver.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#define LIST_LASTS_MS 1500
#define NAME_PREFIX "memories-"
#define NAME_STEM_MAX 41 /* with the prefix and the digest, a name has at most the 63 characters of a host's */
#define NAME_DIGITS 12

/* ---- Names ---- */

const char *listing_name(struct memories_call *call, json_object *inputs, const char *token)
{
    const char *node = json_get_string(inputs, "node"), *origin = json_get_string(inputs, "origin");
    const char *title = json_get_string(inputs, "title");
    char *stem = plugin_format(call, "%.20s-%s", title ? title : "", node ? node : "");
    const char *whose = plugin_format(call, "%s %s", token, origin ? origin : "");
    const char *digest = provider_digest(call, whose, NAME_DIGITS);
    if (!stem || !digest)
        return NULL;

    /* Some services refuse two hyphens in a row. */
    size_t length = 0;
    for (const char *at = stem; *at && length < NAME_STEM_MAX; at++) {
        unsigned char letter = (unsigned char)*at;
        if (letter < 128 && isalnum(letter))
            stem[length++] = (char)(letter | 0x20);
        else if (length && stem[length - 1] != '-')
            stem[length++] = '-';
    }

    const char *hyphen = length && stem[length - 1] != '-' ? "-" : "";
    return plugin_format(call, NAME_PREFIX "%.*s%s%s", (int)length, stem, hyphen, digest);
}

static bool is_own_name(const char *name)
{
    return text_begins_with(name, NAME_PREFIX) && !name[strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789-")];
}

/* ---- Checking ---- */

/* Rewrites an address in its normal form, and removes one that is not assigned yet. False: it is no address. */
static bool normalize_address(json_object *machine, const char *member)
{
    json_object *value = json_get(machine, member);
    const char *text = json_get_string(machine, member);
    if (!value || text_equals(text, "") || text_equals(text, "0.0.0.0")) {
        json_object_object_del(machine, member);
        return true;
    }

    int family = text && strchr(text, ':') ? AF_INET6 : AF_INET;
    struct in6_addr parsed;
    char normal[INET6_ADDRSTRLEN];
    return text && inet_pton(family, text, &parsed) == 1 && inet_ntop(family, &parsed, normal, sizeof normal) &&
           json_object_set_string(value, normal);
}

/* What is wrong with a machine of this kit, or NULL. */
static const char *check_machine(json_object *machine)
{
    static const char *const states[] = { "pending", "running", "stopped", "failed" };
    bool has_state = false;
    for (size_t i = 0; i < sizeof states / sizeof *states; i++)
        has_state |= json_says(machine, "state", states[i]);

    const char *id = json_get_string(machine, "id");
    int64_t port = json_get(machine, "ssh_port") ? json_get_int(machine, "ssh_port", 0) : SSH_PORT;
    if (!id || !*id)
        return "`id` is not a string";
    if (!has_state)
        return "`state` is not one of pending, running, stopped and failed";
    if (!json_get_object(machine, "labels"))
        return "`labels` is not an object";
    if (!normalize_address(machine, "address"))
        return "`address` is not an IP address";
    if (!normalize_address(machine, "private_address"))
        return "`private_address` is not an IP address";
    if (port < 1 || port > 65535)
        return "`ssh_port` is not a port number";
    return NULL;
}

/* A name is also a destination of ssh, so one that a person has chosen is not used. */
static int replace_name(struct memories_call *call, json_object *machine)
{
    const char *digest = provider_digest(call, json_get_string(machine, "id"), NAME_DIGITS);
    const char *name = digest ? plugin_format(call, NAME_PREFIX "renamed-%s", digest) : NULL;
    return !name || json_set_string(machine, "name", name);
}

/* The account's other machines are none of the kit's business, whatever the driver says of them. */
json_object *listing_check(struct memories_call *call, const char *text, struct memories_error_detail *error)
{
    static const char hint[] = "this is a bug in the driver; see the function `list` in docs/sdk/drivers.md";
    AUTO_JSON json_object *given = text ? json_tokener_parse(text) : NULL;
    json_object *machines = json_get_array(given, "machines");
    if (!machines) {
        functions_fail(call, error, MEMORIES_INTERNAL, hint,
                       "the result of the driver's function `list` has no array `machines`");
        return NULL;
    }

    AUTO_JSON json_object *listing = json_object_new_object();
    json_object *own = json_set_new_array(listing, "machines");
    int failed = !own || json_set_string(listing, "account", json_get_string(given, "account"));
    for (size_t i = 0; !failed && i < json_count(machines); i++) {
        json_object *machine = json_at(machines, i);
        const char *name = json_get_string(machine, "name");
        if (!is_own_name(name) && !listing_label(machine, LABEL_DEPLOYMENT))
            continue;

        const char *problem = name ? check_machine(machine) : "`name` is not a string";
        if (problem) {
            functions_fail(call, error, MEMORIES_INTERNAL, hint, "the driver's machine list is invalid at %s: %s",
                           name ? name : "a machine", problem);
            return NULL;
        }
        failed = (!is_own_name(name) && replace_name(call, machine)) || json_add(own, json_ref(machine));
    }

    if (failed)
        functions_fail(call, error, MEMORIES_NO_MEMORY, NULL, "out of memory");
    return failed ? NULL : json_ref(listing);
}

/* ---- Asking ---- */

static json_object *ask(struct memories_call *call, struct driver *driver, struct memories_error_detail *error)
{
    free(driver->list);
    driver->list = NULL;

    AUTO_JSON json_object *request = json_object_new_object();
    const struct attempt attempt = functions_call(call, driver, "list", memories_kit_own_driver->list, request);
    *error = attempt.error;
    error->effect = MEMORIES_EFFECT_NONE;
    if (error->code == MEMORIES_NOT_FOUND) /* to the core, that would mean the machine or the deployment */
        error->code = MEMORIES_FAILED;
    json_object *listing = error->code ? NULL : listing_check(call, attempt.result, error);

    const char *text = plugin_json_text(call, listing);
    driver->list = text ? strdup(text) : NULL;
    driver->listed_ms = plugin_host->monotonic_ms(call);
    return listing;
}

/* The list is kept as text, since json-c does not count references atomically. */
json_object *listing_get(struct memories_call *call, struct driver *driver, bool is_fresh,
                         struct memories_error_detail *error)
{
    *error = (struct memories_error_detail){ 0 };
    pthread_mutex_lock(&driver->lock);
    bool is_recent = driver->list && plugin_host->monotonic_ms(call) - driver->listed_ms < LIST_LASTS_MS;
    json_object *listing = is_recent && !is_fresh ? json_tokener_parse(driver->list) : NULL;
    if (!listing)
        listing = ask(call, driver, error);
    pthread_mutex_unlock(&driver->lock);
    return listing;
}

/* An id alone does not do, because some services give it to another machine. */
json_object *listing_find(const struct driver *driver, json_object *listing, json_object *machine)
{
    json_object *machines = json_get(listing, "machines");
    json_object *by_id = json_find(machines, "id", json_get_string(machine, "instance_id"));
    if (text_equals(listing_label(by_id, LABEL_DEPLOYMENT), driver->ssh->deployment) &&
        json_says(machine, "origin", listing_label(by_id, LABEL_ORIGIN)))
        return by_id;

    const char *name = json_get_string(machine, "name");
    return json_says(by_id, "name", name) ? by_id : json_find(machines, "name", name);
}

const char *listing_label(json_object *machine, const char *label)
{
    return json_get_string(json_get(machine, "labels"), label);
}

bool listing_refuse_other_account(struct memories_call *call, json_object *listing, json_object *machine,
                                  struct memories_error_detail *error)
{
    const char *account = json_get_string(machine, "account"), *present = json_get_string(listing, "account");
    if (!account || !present || text_equals(account, present))
        return false;

    functions_fail(call, error, MEMORIES_DENIED, "use the credentials with which the deployment was created",
                   "the deployment belongs to the account %s, but the credentials belong to %s", account, present);
    return true;
}
