/* credentials.h - reads the tokens that the options and the environment name */
#ifndef SERVER_MAIN_CREDENTIALS_H
#define SERVER_MAIN_CREDENTIALS_H

#include "common/service/http/tokens.h"
#include "server/main/options.h"

/* Those that clients may send. */
int credentials_read_tokens(const struct options *options, struct tokens *tokens, struct problem *problem);

#endif
