/* remarks.h - delivers notices to the events of their deployments */
#ifndef AGENT_NOTICES_REMARKS_H
#define AGENT_NOTICES_REMARKS_H

#include <json-c/json.h>
#include <stdbool.h>

#include "agent/base/settings.h"
#include "agent/courier/order.h"

struct remarks {
    const struct settings *settings;
    memories_context *context; /* from a delivery until remarks_rest */
    bool has_delivered;        /* until then the next one is in doubt: a former agent may have been killed after it */
};

/* reason: of a failure. */
enum outcome remarks_deliver(struct remarks *remarks, json_object *notice, char reason[static REASON_BYTES_MAX]);
/* Frees what the deliveries have needed. */
void remarks_rest(struct remarks *remarks);

#endif
