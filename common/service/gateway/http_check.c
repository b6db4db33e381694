/* http_check.c - a health check that judges the final response, see haproxy.h */
#include "common/service/gateway/haproxy.h"

/* Regular expressions. A head begins with this line up to the first digit of its status. */
#define HEAD_START "HTTP/1[.][0-9] +"
#define HEAD_REST "[0-9]{2}(?: [^\\n]*+)?\\r?\\n(?:(?:[^\\s:]++:|[ \\t])[^\\n]*+\\n)*+\\r?\\n"
#define INTERIM_HEADS "^(?:" HEAD_START "1" HEAD_REST ")*+"

/* `option httpchk` judges the first response, even an interim one such as 103 Early Hints. Here the first `expect`
 * waits for the final head. With min-recv the second one fails at once instead of waiting for more data. */
void http_check_write_rules(struct buffer *text, const char *path, const char *host, unsigned port)
{
    buffer_add(text, "    option tcp-check\n");
    if (port)
        buffer_printf(text, "    tcp-check connect default port %u linger\n", port);

    buffer_printf(text, "    tcp-check send \"GET %s HTTP/1.1\\r\\nhost: %s\\r\\nconnection: close\\r\\n\\r\\n\"\n",
                  path, host);
    buffer_add(text, "    tcp-check expect on-error 'no valid HTTP response' "
                     "rstring '" INTERIM_HEADS HEAD_START "[2-9]" HEAD_REST "'\n"
                     "    tcp-check expect min-recv 1 on-error 'the HTTP status is 400 or higher' "
                     "rstring '" INTERIM_HEADS HEAD_START "[23]'\n");
}
