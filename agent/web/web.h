/* web.h - serves the page and /metrics on loopback, see docs/operating/agent-page.md */
#ifndef AGENT_WEB_WEB_H
#define AGENT_WEB_WEB_H

#include "agent/base/settings.h"
#include "common/service/http/tokens.h"
#include "common/service/support/endpoint.h"

/* Reads PORT or ADDRESS:PORT, in which port 0 is any free one. Returns NULL, or what is wrong with it. */
const char *web_read_address(const char *text, struct endpoint *address);

/* Serves in threads of its own. false: the log says why it can't. */
bool web_start(const struct settings *settings, const struct endpoint *address);
/* Ends what is being answered, and waits for that. Does nothing unless it has started. */
void web_stop(void);

/* ---- access.c: who may see what, and how a person finds the page ----
 *
 * The agent's directory has two tokens, which outlast it: page.token opens everything, and metrics.token only /metrics.
 * The file page.url has the page's address, and is locked for as long as it is served there. */

/* Creates those that are missing. */
int access_read_tokens(const struct settings *settings, struct tokens *tokens, struct problem *problem);

/* For the routes of the page: refuses the token of metrics. */
int access_check_page(struct request *request);

/* Says where the page is, until the descriptor that this returns is closed. -1: the log says why it can't. */
int access_announce(const struct settings *settings, const char *url);

/* Prints the link, with its token, to the page that another process serves. false: the log says why it can't. */
bool access_print_link(const struct settings *settings);

#endif
