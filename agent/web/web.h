/* web.h - serves the page and /metrics on loopback, see docs/agent-page.md */
#ifndef AGENT_WEB_WEB_H
#define AGENT_WEB_WEB_H

#include <stdbool.h>

#include "agent/base/settings.h"
#include "common/service/support/endpoint.h"

/* Reads PORT or ADDRESS:PORT, in which port 0 is any free one. Returns NULL, or what is wrong with it. */
const char *web_read_address(const char *text, struct endpoint *address);

/* Serves in threads of its own. false: the log says why it can't. */
bool web_start(const struct settings *settings, const struct endpoint *address);
/* Ends what is being answered, and waits for that. Does nothing unless it has started. */
void web_stop(void);

#endif
