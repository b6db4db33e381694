/* forms.c - recognises ids, addresses and secrets in a text by their form, see anonymous.h */
#include "operations/tools/trial/anonymous.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "common/base/cleanup.h"
#include "common/base/text.h"

#define DIGITS "0123456789"
#define HEXADECIMAL DIGITS "abcdefABCDEF"
#define ACCOUNT_DIGITS_MIN 10
#define BLOB_BYTES_MIN 40
#define HOST_BYTES_MAX 253

static bool is_alphanumeric(char letter)
{
    return isalnum((unsigned char)letter) || (unsigned char)letter >= 0x80;
}

/* Of letters, digits and these others. */
static size_t span(const char *text, const char *others)
{
    size_t length = 0;
    while (text[length] && (is_alphanumeric(text[length]) || strchr(others, text[length])))
        length++;
    return length;
}

/* A full stop that ends a sentence is not a part of a name. */
static size_t without_stop(const char *text, size_t length)
{
    while (length && text[length - 1] == '.')
        length--;
    return length;
}

/* In the pattern, 9 is a decimal digit and f a hexadecimal one. */
static size_t fitting(const char *text, const char *pattern)
{
    size_t i = 0;
    for (; pattern[i]; i++) {
        unsigned char letter = (unsigned char)text[i];
        if (pattern[i] == '9' ? !isdigit(letter) : pattern[i] == 'f' ? !isxdigit(letter) : text[i] != pattern[i])
            return 0;
    }
    return i;
}

size_t form_word(const char *text)
{
    return span(text, "-_");
}

size_t form_id(const char *text)
{
    size_t guid = fitting(text, "ffffffff-ffff-ffff-ffff-ffffffffffff"), length = guid ? guid : strspn(text, DIGITS);
    return length >= ACCOUNT_DIGITS_MIN && !is_alphanumeric(text[length]) ? length : 0;
}

size_t form_id_prefix(const char *text)
{
    static const char *const prefixes[] = {
        "ami-", "eipalloc-", "eipassoc-", "eni-", "i-",    "igw-",    "nat-", "r-",
        "rtb-", "rtbassoc-", "sg-",       "sgr-", "snap-", "subnet-", "vol-", "vpc-"
    };
    for (size_t i = 0; i < ARRAY_COUNT(prefixes); i++) {
        const char *number = text_after(text, prefixes[i]);
        size_t digits = number ? strspn(number, HEXADECIMAL) : 0;
        if (digits >= 8 && digits == form_word(number))
            return strlen(prefixes[i]);
    }
    return 0;
}

size_t form_ipv4(const char *text)
{
    size_t length = 0;
    for (int part = 0; part < 4; part++) {
        if (part && text[length++] != '.')
            return 0;
        size_t digits = strspn(text + length, DIGITS);
        if (!digits || digits > 3)
            return 0;
        length += digits;
    }
    return is_alphanumeric(text[length]) ? 0 : length;
}

size_t form_ipv6(const char *text)
{
    char copy[INET6_ADDRSTRLEN] = "";
    struct in6_addr address;
    size_t length = fitting(text, "ffff:") ? strspn(text, HEXADECIMAL ":") : 0;
    if (!length || length >= sizeof copy)
        return 0;
    length -= text[length - 1] == ':' && text[length - 2] != ':';
    memcpy(copy, text, length);
    return inet_pton(AF_INET6, copy, &address) == 1 ? length : 0;
}

size_t form_email(const char *text)
{
    size_t name = span(text, "-_.+#");
    size_t host = name && text[name] == '@' ? without_stop(text + name + 1, span(text + name + 1, "-_.")) : 0;
    return host && memchr(text + name, '.', host) ? name + 1 + host : 0;
}

size_t form_time(const char *text)
{
    return fitting(text, "9999-99-99T99:99") ? strspn(text, DIGITS "-+:.TZ") : 0;
}

size_t form_project(const char *text)
{
    size_t length = without_stop(text, span(text, "-_."));
    size_t colon = text[length] == ':' ? 1 : !strncasecmp(text + length, "%3A", 3) ? 3 : 0;
    return colon && memchr(text, '.', length) ? length + colon + form_word(text + length + colon) : length;
}

size_t form_segment(const char *text)
{
    return without_stop(text, span(text, "-_.()@%"));
}

size_t form_locator(const char *text)
{
    bool is_one =
        text_begins_with(text, "arn:") || text_begins_with(text, "https://") || text_begins_with(text, "http://");
    return is_one ? strcspn(text, " \t\r\n\"'<>") : 0;
}

size_t form_host(const char *text)
{
    static const char *const hosts[] = { "*.[a-z][a-z]", "*.com",   "*.net",  "*.org", "*.edu",     "*.gov",
                                         "*.mil",        "*.biz",   "*.info", "*.app", "*.dev",     "*.cloud",
                                         "*.internal",   "*.local", "*.corp", "*.lan", "ip-[0-9]*", NULL };
    static const char *const files[] = { "*.md", "*.sh", "*.py", "*.so", "*.gz", "*.db", NULL };
    size_t length = is_alphanumeric(*text) ? without_stop(text, span(text, "-_.")) : 0;
    if (!length || length > HOST_BYTES_MAX)
        return 0;
    const char *name = SHORT_TEXT(HOST_BYTES_MAX + 1, "%.*s", (int)length, text);
    return form_matches(name, hosts) && !form_matches(name, files) ? length : 0;
}

size_t form_quoted(const char *text)
{
    static const char *const terms[] = { "compute.*",         "iam.*",          "logging.*",     "monitoring.*",
                                         "resourcemanager.*", "serviceusage.*", "constraints/*", "roles/*",
                                         "resource.*",        "Microsoft.*",    "properties.*",  NULL };
    if ((*text != '\'' && *text != '"') || !is_alphanumeric(text[1]))
        return 0;
    bool is_apostrophe = strchr("st", text[1]) && strchr(" ,.;", text[2]);
    if (is_apostrophe || form_matches(text + 1, terms))
        return 0;
    /* A colon is that of a URL, an ARN, an action of AWS or a quoted sentence. */
    for (size_t end = 1; !strchr(":\n", text[end]); end++)
        if (text[end] == *text && !is_alphanumeric(text[end + 1]))
            return end + 1;
    return 0;
}

size_t form_escape(const char *text)
{
    if (!fitting(text, "%ff"))
        return 0;
    const char digits[] = { text[1], text[2], '\0' };
    return is_alphanumeric((char)strtol(digits, NULL, 16)) ? 0 : 3;
}

size_t form_secret(const char *text)
{
    static const char *const beginnings[] = { "#cloud-config", "-----BEGIN", "ssh-rsa ", "ssh-ed25519 ", "ecdsa-sha2-",
                                              "Bearer ",       "AWS4-HMAC",  "AKIA",     "ya29.",        "eyJ" };
    for (size_t i = 0; i < ARRAY_COUNT(beginnings); i++)
        if (text_begins_with(text, beginnings[i]))
            return strlen(text);
    return 0;
}

size_t form_blob(const char *text)
{
    size_t length = span(text, "+/=-_"), capitals = 0;
    for (size_t i = 0; i < length; i++)
        capitals += isupper((unsigned char)text[i]) != 0;
    /* Paths and codes of errors have fewer capitals, or nothing else. */
    return length >= BLOB_BYTES_MIN && capitals > length / 5 && capitals < length * 3 / 4 ? length : 0;
}

bool form_matches(const char *name, const char *const *patterns)
{
    while (*patterns && fnmatch(*patterns, name, FNM_CASEFOLD))
        patterns++;
    return *patterns;
}

bool form_names_secret(const char *name)
{
    /* "c", "s" and "h" sign the URL of an operation on Azure. */
    static const char *const secret[] = { "*userdata*",   "user?data",  "customdata",  "*password",
                                          "*secret",      "*token",     "*credential", "*credentials",
                                          "*signature",   "sig",        "[csh]",       "keydata",
                                          "*privatekey*", "*sharedkey", "*accesskey*", "protectedsettings",
                                          "*bloburi",     NULL };
    static const char *const idempotency[] = { "clienttoken", "memories?token", NULL };
    return form_matches(name, secret) && !form_matches(name, idempotency);
}
