/* login.c - the case in which the kit logs in to a driver's real machines */
#include "sdk/check/driver/driver.h"

#include "core/base/json.h"

/* A valid key of Ed25519 that no machine has. */
#define FOREIGN_HOST_KEY "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"

/* The kit logs in again to a machine that it has seen switched off. Returns whether that works with this key. */
static bool is_met_with(struct fleet *fleet, const char *host_key)
{
    struct object *machine = fleet->rehearsal.objects;
    struct object copy = *machine, *objects[] = { &copy };
    AUTO_JSON json_object *outputs = copy.outputs = json_copy(machine->outputs);
    if (json_fill(outputs, JSON_TEXT("host_key", host_key), JSON_BOOL("off", true)))
        return check_no_memory(fleet->check);

    const struct batch_request read = { .slot = "read", .known = true };
    struct operation_answer answer = { 0 };
    bool is_called = rehearsal_batch(&fleet->rehearsal, &read, objects, 1, &answer);
    bool is_met = is_called && !answer.error && answer.state == MEMORIES_STATE_READY;

    operation_answer_clear(&answer);
    return is_met;
}

/* A machine is ready only when it has shown the proof from its user data. */
void case_driver_login(struct check *check)
{
    AUTO_FLEET struct fleet fleet;
    if (!fleet_begin(&fleet, check, "login", 2) || !fleet_start(&fleet))
        return;

    const char *host_key = json_get_string(fleet.rehearsal.objects[0].outputs, "host_key");
    if (json_says(fleet.rehearsal.objects[1].outputs, "host_key", host_key))
        check_fail(check, "create",
                   "the function `create` must choose an image that generates its SSH host keys at the first "
                   "boot",
                   "two machines have the same host key, so the key can't identify which machine an SSH login "
                   "has reached");
    else if (!is_met_with(&fleet, host_key))
        check_fail(check, "create",
                   "the function `create` must choose an image whose sshd uses and keeps the host keys in "
                   "/etc/ssh",
                   "a second login fails with the host key that the first login pinned");
    else if (is_met_with(&fleet, FOREIGN_HOST_KEY))
        check_fail(check, NULL, "look for an ssh wrapper in PATH that disables host key checking",
                   "a login succeeds although a different host key is pinned");
}
