/* credentials.c - reads the tokens that the options and the environment name, see credentials.h */
#include "server/main/credentials.h"

#include "common/base/cleanup.h"
#include "common/base/text.h"
#include "common/service/program/text_file.h"
#include "common/service/support/problem.h"

int credentials_read_tokens(const struct options *options, struct tokens *tokens, struct problem *problem)
{
    AUTO_FREE char *lines = NULL;
    AUTO_FREE char *digests = NULL;
    if (options->tokens && (text_file_read(options->tokens, &lines, problem) || tokens_parse(tokens, lines, problem)))
        return FAIL(problem, "--tokens %s: %s", options->tokens, problem->message);
    if (options->digests &&
        (text_file_read(options->digests, &digests, problem) || tokens_parse_digests(tokens, digests, problem)))
        return FAIL(problem, "--digests %s: %s", options->digests, problem->message);
    if (options->tokens && tokens_check(tokens, problem))
        return FAIL(problem, "--tokens %s: %s", options->tokens, problem->message);
    const char *secret = text_of_variable("MEMORIES_SERVER_TOKEN");
    return secret ? tokens_add_secret(tokens, "MEMORIES_SERVER_TOKEN", secret, problem) : 0;
}
