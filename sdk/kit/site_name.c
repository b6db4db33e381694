/* site_name.c - reads the name of a site, see site_name.h */
#include "sdk/kit/site_name.h"

#include <arpa/inet.h>
#include <dlfcn.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/text.h"
#include "common/base/utf8.h"

#define NAME_BYTES_MAX 253 /* RFC 1035 */
#define LABEL_BYTES_MAX 63
#define DIGITS "0123456789"
#define SEPARATORS ",; \t\r\n"
#define AROUND_ITEMS SEPARATORS "[]\"'"
#define EXAMPLE_HINT "write a name such as shop.example.org"

#define IDN2_LIBRARY "libidn2.so.0"
#define IDN2_NONTRANSITIONAL 8 /* maps as browsers do (UTS #46) */

struct reading {
    struct memories_call *call;
    const char *typed, *where;
};

static int32_t refuse(const struct reading *reading, const char *hint, const char *reason)
{
    return plugin_fail(reading->call, MEMORIES_INVALID, reading->where, hint, "\"%s\" is not a domain name: %s",
                       reading->typed, reason);
}

/* ---- What is more than a name ---- */

/* What follows the scheme of the first word, if it has one. */
static const char *skip_scheme(const char *text)
{
    const char *rest = text_after(text + strcspn(text, ":/" SEPARATORS), "://");
    return rest ? rest : text;
}

static int host_length(const char *text)
{
    return (int)strcspn(text, ":/?#" SEPARATORS);
}

static int32_t refuse_list(const struct reading *reading, const char *text)
{
    struct buffer hint = plugin_buffer(reading->call);
    buffer_add(&hint, "write sites: [{names: [");
    text += strspn(text, AROUND_ITEMS);
    for (const char *comma = ""; *text; comma = ", ") {
        text = skip_scheme(text);
        const char *quote = *text == '*' ? "\"" : ""; /* YAML would see an alias */
        buffer_printf(&hint, "%s%s%.*s%s", comma, quote, (int)strcspn(text, ":/?#" AROUND_ITEMS), text, quote);
        text += strcspn(text, SEPARATORS);
        text += strspn(text, AROUND_ITEMS);
    }
    buffer_add(&hint, "]}]");
    return refuse(reading, buffer_text(&hint), "it is a list");
}

static int32_t refuse_address(const struct reading *reading)
{
    return refuse(reading,
                  EXAMPLE_HINT "; to serve a port without a domain name, use config.network.load_balancer.ports",
                  "it is an IP address, not a host name");
}

static int32_t check_bare(const struct reading *reading, const char *text)
{
    struct memories_call *call = reading->call;
    const char *host = skip_scheme(text), *path = strchr(host, '/');
    int length = host_length(host);
    if (strpbrk(text, SEPARATORS))
        return refuse_list(reading, text);
    if (*host == '[' || inet_pton(AF_INET6, host, &(struct in6_addr){ 0 }) == 1)
        return refuse_address(reading);
    if (!length)
        return refuse(reading, EXAMPLE_HINT, "it contains no host name");
    if (host == text && !host[length])
        return MEMORIES_OK;
    bool has_port = host[length] == ':';
    const char *ports = has_port ? "; a site always uses the ports 80 and 443, and its key `to` specifies the "
                                   "program's port"
                                 : "";
    const char *hint =
        path && path[1] ? plugin_format(call, "write sites: [{names: [%.*s], path: %s}]%s", length, host, path, ports)
                        : plugin_format(call, "write %.*s%s", length, host, ports);
    return refuse(reading, hint,
                  host != text ? "it contains a URL scheme"
                  : has_port   ? "it contains a port"
                               : "it contains a path");
}

/* ---- The name ---- */

static void cleanup_library(void **library)
{
    if (*library)
        dlclose(*library);
}

/* The library is loaded, not linked: few names need it, and every plugin that links the kit would have to name it. */
static int32_t encode(const struct reading *reading, char **name)
{
    __attribute__((cleanup(cleanup_library))) void *library = dlopen(IDN2_LIBRARY, RTLD_NOW | RTLD_LOCAL);
    int (*look_up)(const uint8_t *, uint8_t **, int) = NULL;
    const char *(*explain)(int) = NULL;
    if (!library || !(look_up = (typeof(look_up))dlsym(library, "idn2_lookup_u8")) ||
        !(explain = (typeof(explain))dlsym(library, "idn2_strerror")))
        return plugin_fail(reading->call, MEMORIES_FAILED, reading->where,
                           "install the library (apt-get install libidn2-0), or write the name in its Punycode form "
                           "(xn--)",
                           "can't load " IDN2_LIBRARY ", which the international name \"%s\" needs", reading->typed);
    AUTO_FREE uint8_t *ascii = NULL;
    int failure = look_up((const uint8_t *)*name, &ascii, IDN2_NONTRANSITIONAL);
    if (failure)
        return refuse(reading, "write the name in its Punycode form (xn--), as your registrar shows it",
                      explain(failure));
    *name = plugin_copy(reading->call, (const char *)ascii);
    return *name ? MEMORIES_OK : plugin_no_memory(reading->call);
}

static const char *label_problem(const char *label, size_t length)
{
    if (!length)
        return "one of its labels is empty (labels are the parts between the dots)";
    if (length > LABEL_BYTES_MAX)
        return "one of its labels has more than " MEMORIES_STRINGIFY(LABEL_BYTES_MAX) " characters";
    if (memchr(label, '*', length))
        return "a wildcard must be the entire first label";
    if (strspn(label, "abcdefghijklmnopqrstuvwxyz-" DIGITS) < length)
        return "the name contains characters other than letters, digits, hyphens and dots";
    return *label == '-' || label[length - 1] == '-'
               ? "one of its labels begins or ends with a hyphen (labels are the parts between the dots)"
               : NULL;
}

static int32_t check_labels(const struct reading *reading, const char *name)
{
    if (strlen(name) > NAME_BYTES_MAX)
        return refuse(reading, EXAMPLE_HINT, "it has more than " MEMORIES_STRINGIFY(NAME_BYTES_MAX) " characters");
    for (const char *label = text_begins_with(name, "*.") ? name + 2 : name;;) {
        size_t length = strcspn(label, ".");
        const char *problem = label_problem(label, length);
        if (problem)
            return refuse(reading, EXAMPLE_HINT, problem);
        if (!label[length])
            return strspn(label, DIGITS) == length ? refuse_address(reading) : MEMORIES_OK;
        label += length + 1;
    }
}

int32_t site_name_read(struct memories_call *call, const char *typed, const char *where, const char **name)
{
    const struct reading reading = { call, typed, where };
    char *text = plugin_copy(call, typed + strspn(typed, " "));
    if (!text)
        return plugin_no_memory(call);
    for (size_t length = strlen(text); length && text[length - 1] == ' ';)
        text[--length] = '\0';
    int32_t code = check_bare(&reading, text);
    if (!code && !utf8_is_ascii(text))
        code = encode(&reading, &text);
    if (code)
        return code;
    for (char *at = text; *at; at++) /* whatever the locale */
        if (*at >= 'A' && *at <= 'Z')
            *at += 'a' - 'A';
    char *dot = strrchr(text, '.');
    if (dot && !dot[1])
        *dot = '\0';
    *name = text;
    return check_labels(&reading, text);
}
