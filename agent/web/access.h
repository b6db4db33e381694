/*
 * access.h - who may see what, and how a person finds the page
 *
 * The agent's directory has two tokens, which outlast it: page.token opens everything, and metrics.token only /metrics.
 * The file page.url has the page's address, and is locked for as long as it is served there.
 */
#ifndef AGENT_WEB_ACCESS_H
#define AGENT_WEB_ACCESS_H

#include "agent/base/settings.h"
#include "common/service/http/tokens.h"

/* Creates those that are missing. */
int access_read_tokens(const struct settings *settings, struct tokens *tokens, struct problem *problem);

/* For the routes of the page: refuses the token of metrics. */
int access_check_page(struct request *request);

/* Says where the page is, until the descriptor that this returns is closed. -1: the log says why it can't. */
int access_announce(const struct settings *settings, const char *url);

/* Prints the link, with its token, to the page that another process serves. false: the log says why it can't. */
bool access_print_link(const struct settings *settings);

#endif
