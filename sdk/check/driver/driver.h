/*
 * driver.h - what the check does for a machine driver (docs/sdk/drivers.md)
 *
 * The kit is the same in every driver, so the cases hold the author's four functions to their contract. Machines are
 * ordered through the kit, and looked at in the list as the author gives it. Functions that return bool or a document
 * have reported the reason for false or NULL.
 */
#ifndef SDK_CHECK_DRIVER_DRIVER_H
#define SDK_CHECK_DRIVER_DRIVER_H

#include "sdk/check/rehearsal.h"

#define DRIVER_MACHINE_TYPE "driver.machine"
#define DRIVER_CASE_PREFIX "driver-"

/* ---- setting.c: which cases apply to a driver, and how their deployments differ ---- */

bool driver_is(const struct plugin *plugin);
/* Why a case does not apply to a driver; NULL if it does. */
const char *driver_exemption(const char *case_name, const struct check_options *options);
/* Whether later cases could lose machines unless this one has passed. */
bool driver_is_gate(const char *case_name);
enum driver_depth driver_depth_of(const char *case_name, const struct check_options *options);

/* These do nothing for other providers. Non-zero: no memory. */
int driver_complete_opening(const struct check *check, json_object *request);
int driver_complete_spec(const struct check *check, json_object **spec, bool has_chosen_nodes);
/* The resources that the case creates. New reference; NULL: no memory. */
json_object *driver_select_resources(const struct check *check, json_object *resources);

/* The driver's consistent_after_s, and how long a machine may take to start, stop or go. */
int64_t driver_lag_ms(const struct check *check);
int64_t driver_patience_ms(const struct check *check);
/* Whether a listed machine is of this deployment, even if the driver has changed its name or lost its labels. */
bool driver_owns(const char *deployment, json_object *machine);

/* ---- functions.c: calls the author's functions ---- */

/* One call. request: NULL for the defaults. *result (may be NULL): that of `list`, as a new reference; it is also set
 * if the kit rejects it. */
int driver_call(struct check *check, void *instance, const char *function, json_object *request, json_object **result,
                memories_error **error);
/* The same, but repeated after errors that may pass. */
int driver_insist(struct check *check, void *instance, const char *function, json_object *request, json_object **result,
                  memories_error **error);
/* The deployment's machines in a result of `list`. New reference; NULL: no memory. */
json_object *driver_own_machines(const char *deployment, json_object *result);
/* A listed machine's id as a text, whatever its type is; or NULL. */
const char *driver_id(json_object *machine);
/* The request of `delete` for a listed machine. New reference; NULL: no memory. */
json_object *driver_deletion(json_object *machine);
/* Waits between two lists, longer as the wait goes on. */
void driver_pause(int64_t began_ms);

/* ---- traffic.c: watches and disturbs the driver's requests and commands ---- */

/* Forgets the requests so far, and records the next ones. */
void traffic_begin(void);
size_t traffic_count(void);
/* A text such as "`next_page`" if a response has announced a page that no later request has fetched; or NULL. */
const char *traffic_unread_page(void);
/* How many responses have announced a further page. */
size_t traffic_further_pages(void);

/* The next request that may change something and has this text is sent, and its answer is dropped. NULL: none. */
void traffic_lose_answer(const char *text);
bool traffic_has_lost(void);

/* From now on, a command that logs in to one of these machines is reported. It only runs if logins are allowed. */
void traffic_forbid_logins(struct check *check, json_object *machines);

/* ---- fleet.c: the machines of one case ---- */

struct fleet {
    struct rehearsal rehearsal; /* its objects are the machines */
    struct check *check;
    json_object *listed; /* the deployment's machines in the last list */
    int64_t ordered_ms;  /* when the last order was answered */
    int64_t unlisted_ms; /* how long after that the last list began that lacked a machine */
};

/* Plans so many machines, and makes sure that the list works. Call fleet_end in any case: it deletes them. */
bool fleet_begin(struct fleet *fleet, struct check *check, const char *name, size_t count);
void fleet_end(struct fleet *fleet);
#define AUTO_FLEET __attribute__((cleanup(fleet_end)))

bool fleet_list(struct fleet *fleet);
/* The nth machine, from 0, in the last list; NULL if that lacks it. */
json_object *fleet_machine(const struct fleet *fleet, size_t number);
const char *fleet_name(const struct fleet *fleet, size_t number);

/* Orders the machines through the kit, and waits until the list has them all. */
bool fleet_order(struct fleet *fleet);
/* Waits until the list has the machines that were ordered. */
bool fleet_await_listing(struct fleet *fleet);
/* Lets the kit bring the ordered machines to this state, after a call of this slot unless it is NULL. */
bool fleet_settle(struct fleet *fleet, size_t first, size_t count, const char *slot, uint32_t state);
/* fleet_order, and fleet_settle until all are ready. */
bool fleet_start(struct fleet *fleet);

/* ---- removal.c: deletes machines by their ids, which also works for those that the kit does not recognize ---- */

/* Whether all machines of the rehearsal are gone. */
bool driver_remove(struct rehearsal *rehearsal);
/* The same after a case has ended without doing so. */
bool driver_remove_unknown(struct check *check, void *instance, const char *deployment);

/* ---- The cases ---- */

/* creation.c */
void case_driver_create(struct check *check);
void case_driver_pages(struct check *check);
void case_driver_lag(struct check *check);
void case_driver_address(struct check *check);
void case_driver_lost(struct check *check);
/* errors.c */
void case_driver_outage(struct check *check);
void case_driver_throttle(struct check *check);
/* changes.c */
void case_driver_power(struct check *check);
void case_driver_delete(struct check *check);
/* login.c */
void case_driver_login(struct check *check);

#endif
