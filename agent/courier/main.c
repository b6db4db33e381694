/* main.c - memories-courier: delivers one notice of the agent, see order.h */
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>

#include "agent/courier/courier.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"

static enum outcome deliver(json_object *order)
{
    const char *url = json_get_string(order, "url"), *key = json_get_string(order, "key");
    const char *address = json_get_string(order, "address"), *body = json_get_string(order, "body");
    int timeout_ms = (int)json_get_int(order, "timeout_ms", 0);
    if (timeout_ms > 0 && url && !body == !key)
        return webhook_send(url, key, body, timeout_ms);
    if (body && timeout_ms > 0 && address)
        return sendmail_run(address, body, timeout_ms);
    puts(COURIER_PROGRAM " received no request; this program is only meant to be run by memories agent");
    return OUTCOME_FAILED;
}

/* Without it the notice is still delivered: only an agent that has been killed would send it again. */
static void leave_receipt(json_object *order)
{
    const char *receipt = json_get_string(order, "receipt");
    if (receipt && pwrite(RECEIPTS_FD, receipt, strlen(receipt), (off_t)json_get_int(order, "receipt_offset", 0)) > 0)
        fdatasync(RECEIPTS_FD);
}

int main(void)
{
    signal(SIGPIPE, SIG_IGN);
    fcntl(RECEIPTS_FD, F_SETFD, FD_CLOEXEC); /* it is locked, and sendmail may leave processes behind */
    AUTO_JSON json_object *order = isatty(STDIN_FILENO) ? NULL : json_object_from_fd(STDIN_FILENO);
    enum outcome outcome = deliver(order);
    if (outcome == OUTCOME_DELIVERED)
        leave_receipt(order);
    return (int)outcome;
}
