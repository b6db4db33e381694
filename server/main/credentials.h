/* credentials.h - reads the tokens that the options and the environment name */
#ifndef SERVER_MAIN_CREDENTIALS_H
#define SERVER_MAIN_CREDENTIALS_H

#include "server/http/tokens.h"
#include "server/main/options.h"

/* Those that clients may send. */
int credentials_read_tokens(const struct options *options, struct tokens *tokens, struct problem *problem);

/* The one that this server sends to its primary. The caller frees it, also after a failure. */
int credentials_read_primary_token(const struct options *options, char **token, struct problem *problem);

#endif
