/* recipients.c - checks the options that say who gets all notices, see recipients.h */
#include "agent/notices/recipients.h"

#include <stdlib.h>
#include <string.h>

#include "agent/notices/mime.h"
#include "common/service/program/text_file.h"

void recipients_check_addresses(const struct option_values *addresses)
{
    for (size_t i = 0; i < addresses->count; i++)
        if (!mime_is_address(addresses->items[i]))
            wrong_usage("--mail %s: expected one address, such as operator@example.com or root", addresses->items[i]);
}

static bool is_url(const char *text, const char *scheme)
{
    return strncmp(text, scheme, strlen(scheme)) == 0 && text[strlen(scheme)];
}

char *recipients_read_url(const char *option, const char *path)
{
    if (path && (is_url(path, "https://") || is_url(path, "http://")))
        wrong_usage("%s takes the name of a file that has the URL, since others can read a command line", option);
    char *url = NULL;
    struct problem problem;
    int failed = path ? text_file_read_token(option, path, &url, &problem) : 0;
    if (!path || (!failed && (is_url(url, "https://") || is_url(url, "http://"))))
        return url;
    free(url);
    if (failed)
        wrong_usage("%s", problem.message);
    wrong_usage("%s %s: expected a URL that begins with https:// or http://", option, path);
}
