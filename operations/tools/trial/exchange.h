/* exchange.h - one request to a cloud with its reply, as a trial's report has it */
#ifndef OPERATIONS_TOOLS_TRIAL_EXCHANGE_H
#define OPERATIONS_TOOLS_TRIAL_EXCHANGE_H

#include <memories/plugin.h>

#include "operations/tools/trial/anonymous.h"

/* Adds to `entry` what docs/trial-report.md lists for a call, from "action" on. Not 0 without memory. */
int exchange_describe(json_object *entry, struct anonymous *anonymous, const struct memories_http_request *request,
                      const struct memories_http_response *response);

#endif
