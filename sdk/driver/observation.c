/*
 * observation.c - what has become of a machine, by the service's list and by logins, see driver.h
 *
 * The outputs of a machine:
 *
 *     name, origin, account        from its order on
 *     created_ms                   since the service has accepted that
 *     instance_id                  since it was first listed
 *     host_key                     since its first login
 *     address, private_address     as confirmed by a login; `listed` has what the service said then
 *     owns_address                 `address` is the machine's own, and not a router's
 *     ssh_port
 *     off                          it was seen switched off, and has not answered since
 *     parked                       it counts as stopped, but runs to keep its address
 */
#include "sdk/driver/driver.h"

#include <arpa/inet.h>
#include <string.h>

static struct observation found(enum presence presence, const char *reason)
{
    return (struct observation){ .presence = presence, .reason = reason };
}

static struct observation without_memory(struct memories_call *call)
{
    struct observation observation = { 0 };
    functions_fail(call, &observation.error, MEMORIES_NO_MEMORY, NULL, "out of memory");
    return observation;
}

/* ---- A machine that runs ---- */

static const char *listed_way(struct memories_call *call, json_object *listed)
{
    const char *address = json_get_string(listed, "address"), *inside = json_get_string(listed, "private_address");
    return plugin_format(call, "%s %s %d", address ? address : "-", inside ? inside : "-",
                         (int)json_get_int(listed, "ssh_port", SSH_PORT));
}

static bool is_own_address(struct memories_call *call, const struct contact *contact, const char *address)
{
    const char *word = address ? plugin_format(call, " %s ", address) : NULL;
    return word && strstr(contact->addresses, word);
}

/* Programs listen on this address, so it has to be the machine's own: a public one may be a router's. The previous one
 * goes first, since some services begin to list the address of Docker's bridge. */
static const char *choose_private_address(struct memories_call *call, const struct contact *contact,
                                          json_object *machine, json_object *listed, const char *reached)
{
    const char *const candidates[] = { json_get_string(machine, "private_address"),
                                       json_get_string(listed, "private_address"), reached };
    for (size_t i = 0; i < sizeof candidates / sizeof *candidates; i++)
        if (is_own_address(call, contact, candidates[i]))
            return plugin_copy(call, candidates[i]);

    struct in_addr parsed;
    return contact->source && inet_pton(AF_INET, contact->source, &parsed) == 1 ? contact->source : reached;
}

static struct observation confirm(struct memories_call *call, json_object *machine, json_object *listed,
                                  const struct contact *contact, const char *reached)
{
    const char *inside = choose_private_address(call, contact, machine, listed, reached);
    const char *way = listed_way(call, listed), *host_key = plugin_copy(call, contact->host_key);
    if (!inside || !way || !host_key)
        return without_memory(call);

    json_object_object_del(machine, "off");
    int failed = json_set_string(machine, "host_key", host_key) || json_set_string(machine, "address", reached) ||
                 json_set_string(machine, "private_address", inside) || json_set_string(machine, "listed", way) ||
                 json_set_bool(machine, "owns_address", is_own_address(call, contact, reached));
    return failed ? without_memory(call) : found(MACHINE_RUNNING, NULL);
}

static struct contact contact_at(struct memories_call *call, struct driver *driver, json_object *machine,
                                 json_object *listed, const char *address)
{
    if (driver->logs_in)
        return access_contact(call, driver, machine, address, listing_label(listed, LABEL_PROOF));
    return (struct contact){ .host_key = "none", .addresses = "" };
}

static struct observation observe_running(struct memories_call *call, struct driver *driver, json_object *machine,
                                          json_object *listed, bool may_meet)
{
    bool is_known = json_get_string(machine, "host_key");
    if (is_known && !json_get(machine, "off") && json_says(machine, "listed", listed_way(call, listed)))
        return found(MACHINE_RUNNING, NULL);
    if (!is_known && !may_meet)
        return found(MACHINE_SILENT, "no SSH login to the machine has succeeded yet");
    if (json_set_int(machine, "ssh_port", json_get_int(listed, "ssh_port", SSH_PORT)))
        return without_memory(call);

    const char *address = json_get_string(listed, json_get(listed, "address") ? "address" : "private_address");
    const char *previous = plugin_copy(call, json_get_string(machine, "address"));
    const char *const candidates[] = { address, text_equals(previous, address) ? NULL : previous };
    const char *problem = NULL;
    for (size_t i = 0; i < sizeof candidates / sizeof *candidates; i++) {
        if (!candidates[i])
            continue;

        const struct contact contact = contact_at(call, driver, machine, listed, candidates[i]);
        if (!contact.problem)
            return confirm(call, machine, listed, &contact, candidates[i]);
        if (!problem)
            problem = plugin_format(call, "can't log in at %s: %s", candidates[i], contact.problem);
    }
    return found(MACHINE_SILENT, problem ? problem : "the machine has no address yet");
}

static struct observation observe_listed(struct memories_call *call, struct driver *driver, json_object *machine,
                                         json_object *listing, bool may_meet)
{
    const char *name = json_get_string(machine, "name"), *account = json_get_string(listing, "account");
    json_object *listed = listing_find(driver, listing, machine);
    if (json_set_string(machine, "instance_id", json_get_string(listed, "id")) ||
        (account && json_set_string(machine, "account", account)))
        return without_memory(call);

    if (json_says(listed, "state", "pending") || provider_recall(call, driver->ssh, "deleted", name))
        return found(MACHINE_CHANGING, NULL);
    if (json_says(listed, "state", "failed"))
        return found(MACHINE_FAILED, "the hosting service reports that the machine has failed");
    if (json_says(listed, "state", "stopped"))
        return json_set_bool(machine, "off", true) ? without_memory(call) : found(MACHINE_OFF, NULL);
    return observe_running(call, driver, machine, listed, may_meet);
}

/* ---- A machine that the list lacks ---- */

static bool lists_deployment(const struct driver *driver, json_object *listing)
{
    json_object *machines = json_get(listing, "machines");
    for (size_t i = 0; i < json_count(machines); i++)
        if (text_equals(listing_label(json_at(machines, i), LABEL_DEPLOYMENT), driver->ssh->deployment))
            return true;
    return false;
}

/* A list may be incomplete or another account's, so it takes a second witness to call a machine deleted. */
static struct observation observe_unlisted(struct memories_call *call, struct driver *driver, json_object *machine,
                                           json_object *listing)
{
    const char *name = json_get_string(machine, "name"), *address = json_get_string(machine, "address");
    struct observation failure = { 0 };
    if (listing_refuse_other_account(call, listing, machine, &failure.error))
        return failure;

    bool is_known = json_get(machine, "host_key");
    if (!is_known && (json_get(machine, "created_ms") || !json_get(machine, "instance_id"))) {
        int64_t age_ms = plugin_host->now_ms(call) - json_get_int(machine, "created_ms", 0);
        return found(age_ms < driver->lag_ms ? MACHINE_CHANGING : MACHINE_GONE, NULL);
    }

    bool could_answer = is_known && !json_get(machine, "off");
    bool is_same_account = json_says(listing, "account", json_get_string(machine, "account"));
    if (!could_answer && !is_same_account && !lists_deployment(driver, listing))
        return found(MACHINE_UNLISTED,
                     "the machine's state is unknown: it can't be reached by SSH, and the hosting service lists "
                     "no machine of this deployment");

    struct contact contact = { .problem = "", .is_absent = true };
    if (is_known && driver->logs_in)
        contact = access_contact(call, driver, machine, address, NULL);
    if (!contact.problem)
        return found(MACHINE_UNLISTED, "the hosting service does not list the machine, but the machine responds to an "
                                       "SSH login");
    if (!contact.is_absent)
        return found(
            MACHINE_UNLISTED,
            plugin_format(call, "the hosting service does not list the machine, and an SSH login was inconclusive: %s",
                          contact.problem));

    provider_remember(driver->ssh, "gone", name, "");
    return found(MACHINE_GONE, NULL);
}

/* "gone" is remembered when a listed machine may have been deleted, or both witnesses have agreed. */
struct observation observe_machine(struct memories_call *call, struct driver *driver, json_object *machine,
                                   bool may_meet)
{
    const char *name = json_get_string(machine, "name");
    struct observation failure = { 0 };
    AUTO_JSON json_object *listing = listing_get(call, driver, false, &failure.error);
    if (listing && !listing_find(driver, listing, machine) && provider_recall(call, driver->ssh, "gone", name))
        return found(MACHINE_GONE, NULL);

    /* A machine can slip between the pages of a list while others are created or deleted. */
    if (listing && !listing_find(driver, listing, machine) && json_get(machine, "instance_id")) {
        json_object_put(listing);
        listing = listing_get(call, driver, true, &failure.error);
    }
    if (!listing)
        return failure;

    if (listing_find(driver, listing, machine))
        return observe_listed(call, driver, machine, listing, may_meet);
    return observe_unlisted(call, driver, machine, listing);
}
