/* credentials.c - reads the tokens that the options and the environment name, see credentials.h */
#include "server/main/credentials.h"

#include <fcntl.h>
#include <string.h>

#include "common/cleanup.h"
#include "common/encoding.h"
#include "server/base/failure.h"

#define FILE_BYTES_MAX ((size_t)2 << 20)

static int read_text(const char *path, char **text, struct problem *problem)
{
    AUTO_BUFFER struct buffer content = { 0 };
    AUTO_FD int fd = open(path, O_RDONLY | O_CLOEXEC);
    char piece[4096];
    ssize_t count = -1;
    while (fd >= 0 && content.length <= FILE_BYTES_MAX && !content.failed &&
           (count = read(fd, piece, sizeof piece)) > 0)
        buffer_add_bytes(&content, piece, (size_t)count);
    if (count < 0)
        return FAIL(problem, "%m");
    if (content.length > FILE_BYTES_MAX)
        return FAIL(problem, "it has more than %zu MiB", FILE_BYTES_MAX >> 20);
    size_t length = content.length;
    if (content.failed || !(*text = encoding_read(length ? content.data : "", &length)))
        return problem_no_memory(problem);
    return strlen(*text) == length ? 0 : FAIL(problem, "it is not text");
}

int credentials_read_tokens(const struct options *options, struct tokens *tokens, struct problem *problem)
{
    AUTO_FREE char *lines = NULL;
    AUTO_FREE char *digests = NULL;
    if (options->tokens && (read_text(options->tokens, &lines, problem) || tokens_parse(tokens, lines, problem)))
        return FAIL(problem, "--tokens %s: %s", options->tokens, problem->message);
    if (options->digests &&
        (read_text(options->digests, &digests, problem) || tokens_parse_digests(tokens, digests, problem)))
        return FAIL(problem, "--digests %s: %s", options->digests, problem->message);
    if (options->tokens && tokens_check(tokens, problem))
        return FAIL(problem, "--tokens %s: %s", options->tokens, problem->message);
    const char *secret = secure_getenv("MEMORIES_SERVER_TOKEN");
    return secret && *secret ? tokens_add_secret(tokens, "MEMORIES_SERVER_TOKEN", secret, problem) : 0;
}

int credentials_read_primary_token(const struct options *options, char **token, struct problem *problem)
{
    if (read_text(options->primary_token, token, problem))
        return FAIL(problem, "--primary-token %s: %s", options->primary_token, problem->message);
    char *end = *token;
    while (*end > ' ' && *end <= '~')
        end++;
    if (end == *token || end[strspn(end, " \t\r\n")])
        return FAIL(problem, "--primary-token %s: expected one word of visible ASCII characters",
                    options->primary_token);
    *end = '\0';
    return 0;
}
