/* access.c - who may see what, and how a person finds the page, see web.h */
#include "agent/web/web.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/random.h>

#include "agent/base/files.h"
#include "agent/base/log.h"
#include "common/base/cleanup.h"
#include "common/base/hex.h"
#include "common/service/program/text_file.h"
#include "common/service/support/problem.h"

#define PAGE_TOKEN_FILE "page.token"
#define METRICS_TOKEN_FILE "metrics.token"
#define URL_FILE "page.url"

#define RANDOM_BYTES 24
/* Of a token that a person has put there. Each of these characters may stand in a link as it is. */
#define TOKEN_LENGTH_LEAST 20
#define TOKEN_CHARACTERS "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ-._~+/="

static char *path_of(const struct settings *settings, const char *name)
{
    return text_format("%s/%s", settings->directory, name);
}

/* ---- Tokens ---- */

static int create_token(const char *path, struct problem *problem)
{
    unsigned char bytes[RANDOM_BYTES];
    char token[2 * RANDOM_BYTES + 1];
    if (getentropy(bytes, sizeof bytes))
        return FAIL(problem, "can't get random bytes for a token: %m");
    hex_write(bytes, sizeof bytes, token);
    int failed = file_replace(path, token);
    return failed ? FAIL(problem, "%s: can't write a new token: %s", path, strerror(failed)) : 0;
}

/* The caller frees the token, also after a failure. */
static int read_token(const char *path, char **token, struct problem *problem)
{
    if (text_file_read_token("the token", path, token, problem))
        return FAIL(problem, "%s; remove the file and restart the agent to generate a new token", problem->message);
    if (strlen(*token) >= TOKEN_LENGTH_LEAST && !(*token)[strspn(*token, TOKEN_CHARACTERS)])
        return 0;
    return FAIL(problem,
                "the token in %s is invalid: expected at least %d letters, digits and - . _ ~ + / =; remove "
                "the file and restart the agent to generate a new token",
                path, TOKEN_LENGTH_LEAST);
}

/* space: the only one that it opens, or "". */
static int add_token(const struct settings *settings, const char *name, const char *space, struct tokens *tokens,
                     struct problem *problem)
{
    AUTO_FREE char *path = path_of(settings, name), *secret = NULL;
    if (!path)
        return problem_no_memory(problem);
    bool is_missing = access(path, F_OK) != 0 && errno == ENOENT;
    size_t index = tokens->count;
    if ((is_missing && create_token(path, problem)) || read_token(path, &secret, problem) ||
        tokens_add_secret(tokens, name, secret, problem))
        return problem->status;
    if (tokens->count == index)
        return FAIL(problem,
                    "the token in %s is the same as the status page's token; remove the file to generate a new "
                    "token",
                    path);
    tokens->items[index].right = RIGHT_READ;
    snprintf(tokens->items[index].space, sizeof tokens->items[index].space, "%s", space);
    return 0;
}

int access_read_tokens(const struct settings *settings, struct tokens *tokens, struct problem *problem)
{
    int status = add_token(settings, PAGE_TOKEN_FILE, "", tokens, problem);
    return status ? status : add_token(settings, METRICS_TOKEN_FILE, "metrics", tokens, problem);
}

int access_check_page(struct request *request)
{
    if (request->has_all_spaces)
        return 0;
    return problem_set(&request->problem, 403, "insufficient_right",
                       "this token is only valid for /metrics; `memories agent --link` prints a link with the token "
                       "for the status page");
}

/* ---- The link ---- */

static bool file_has(const char *path, const char *wanted)
{
    AUTO_FREE char *text = NULL;
    return !text_file_read(path, &text, &(struct problem){ 0 }) && !strcmp(text, wanted);
}

/* The file is written only if it differs, so a full disk does not hide a page that has kept its port. */
int access_announce(const struct settings *settings, const char *url)
{
    AUTO_FREE char *path = path_of(settings, URL_FILE);
    int failed = !path ? ENOMEM : file_has(path, url) ? 0 : file_replace(path, url);
    AUTO_FD int fd = failed ? -1 : open(path, O_RDONLY | O_CLOEXEC);
    if (fd >= 0 && fcntl(fd, F_OFD_SETLK, &(struct flock){ .l_type = F_RDLCK }) == 0)
        return steal_fd(&fd);
    log_line(LOG_WARNING, NULL,
             "%s/" URL_FILE
             ": %s; `memories agent --link` won't find the status page, so sign in with the token in the "
             "file " PAGE_TOKEN_FILE,
             settings->directory, strerror(failed ? failed : errno));
    return -1;
}

/* Otherwise the port may be another program's by now, which must not get the token. */
static bool is_announced(const char *path)
{
    AUTO_FD int fd = open(path, O_RDONLY | O_CLOEXEC);
    struct flock lock = { .l_type = F_WRLCK };
    return fd >= 0 && fcntl(fd, F_OFD_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;
}

static int print_link(const struct settings *settings, struct problem *problem)
{
    AUTO_FREE char *url_path = path_of(settings, URL_FILE), *token_path = path_of(settings, PAGE_TOKEN_FILE);
    AUTO_FREE char *url = NULL, *token = NULL;
    if (!url_path || !token_path)
        return problem_no_memory(problem);
    if (!is_announced(url_path))
        return FAIL(problem, "no agent serves a status page for %s; start an agent with `memories agent --listen PORT`",
                    settings->state_dir);
    if (text_file_read_token("the address", url_path, &url, problem) || read_token(token_path, &token, problem))
        return problem->status;
    return printf("%s#token=%s\n", url, token) < 0 || fflush(stdout) ? FAIL(problem, "can't print the link: %m") : 0;
}

bool access_print_link(const struct settings *settings)
{
    struct problem problem;
    if (!print_link(settings, &problem))
        return true;
    log_line(LOG_ERR, NULL, "%s", problem.message);
    return false;
}
