/* forwarding.c - the headers that only a proxy may set, see haproxy.h */
#include "common/service/gateway/haproxy.h"

/* A regular expression. HAProxy has the names in lower case. */
static const char names[] = "^(x-)?("
                            "(original-)?forwarded(-.*)?|"
                            "(real|remote|originating|proxyuser)-ip|(.*-)?(client|connecting)-ip(v6)?|"
                            "remote-(addr|host|port)|envoy-external-address|"
                            "original-(for|host|proto|prefix|ur[il])|rewrite-url|script-name|"
                            "front-end-https|arr-ssl|cf-visitor|cloudfront-forwarded-proto"
                            ")$|^x-(host|(url-)?scheme)$|^proxy$";

/* CGI and its heirs take "_" for "-", and some of them every other sign too. */
static void write_any_spelling(struct buffer *text, const char *expression)
{
    for (const char *at = expression; *at; at++) {
        if (*at == '-')
            buffer_add(text, "[^a-z0-9]");
        else
            buffer_add_bytes(text, at, 1);
    }
}

/* A further proxy would remove the headers that Connection names (RFC 9110, 7.6.1). */
void forwarding_write_rules(struct buffer *text)
{
    buffer_add(text, "    http-request del-header '");
    write_any_spelling(text, names);
    buffer_add(text,
               "' -m reg\n"
               "    acl removes_ours req.fhdr(connection) -i -m sub forwarded memories\n"
               "    http-request set-header Connection upgrade if removes_ours { req.hdr(connection) -i upgrade }\n"
               "    http-request del-header Connection if removes_ours\n"
               "    http-request add-header X-Forwarded-For %[src]\n");
}
