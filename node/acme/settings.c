/* settings.c - reads and checks the member "acme", see settings.h */
#include "node/acme/settings.h"

#include <string.h>
#include <sys/socket.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/fnv.h"
#include "common/product/sites.h"
#include "common/service/program/sockets.h"
#include "common/service/program/text_file.h"

#define HOSTS_MAX 4096
#define BASE64URL "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"
#define THUMBPRINT_LENGTH 43 /* SHA-256 (RFC 8555, section 8.1) */
#define PEER_KEY_LENGTH_MIN 16

/* What a text has to be. */
struct form {
    bool (*fits)(const char *text);
    const char *name;
};

struct reading {
    struct arena *arena;
    uint64_t digest;
    struct problem *problem;
};

static bool is_filled(const char *text)
{
    return *text;
}

static bool is_url(const char *text)
{
    return text_begins_with(text, "https://") && !strchr("./", text[strlen("https://")]);
}

/* lego makes a file name of the address. */
static bool is_email(const char *text)
{
    return strchr(text, '@') && !strchr(text, '/');
}

static bool is_pem(const char *text)
{
    return strstr(text, "-----BEGIN ");
}

static bool is_thumbprint(const char *text)
{
    return strspn(text, BASE64URL) == THUMBPRINT_LENGTH && !text[THUMBPRINT_LENGTH];
}

static bool is_peer_key(const char *text)
{
    return strlen(text) >= PEER_KEY_LENGTH_MIN;
}

static bool is_endpoint(const char *text)
{
    return endpoint_parse(text, &(struct endpoint){ 0 });
}

static bool is_host(const char *text)
{
    return endpoint_is_host(text) || socket_is_address(text);
}

static const struct form path_form = { is_filled, "a path" };
static const struct form url_form = { is_url, "a URL with https://" };
static const struct form email_form = { is_email, "a mail address" };
static const struct form pem_form = { is_pem, "PEM" };
static const struct form thumbprint_form = { is_thumbprint, "the thumbprint of the ACME account's key, as base64url" };
static const struct form peer_key_form = { is_peer_key, "at least 16 characters" };
static const struct form endpoint_form = { is_endpoint, "HOST:PORT" };
static const struct form host_form = { is_host, "an IP address or a host name" };
static const struct form name_form = { endpoint_is_host, "a DNS name" };

static int read_text(struct reading *reading, const struct json_member *member, const struct form *form,
                     const char **text)
{
    *text = json_member_text(member, reading->arena);
    return *text && form->fits(*text) ? 0 : problem_invalid(reading->problem, member->name, "expected %s", form->name);
}

/* Reads the file that the member names, without the white space at its end. */
static int read_file(struct reading *reading, const struct json_member *member, const struct form *form,
                     const char **text)
{
    AUTO_FREE char *content = NULL;
    const char *path;
    struct problem cause;
    if (read_text(reading, member, &path_form, &path))
        return reading->problem->status;
    if (text_file_read(path, &content, &cause))
        return problem_invalid(reading->problem, member->name, "can't read the file: %s", cause.message);
    size_t length = strlen(content);
    while (length && strchr(" \t\r\n", content[length - 1]))
        length--;
    if (!(*text = arena_copy(reading->arena, content, length)))
        return problem_no_memory(reading->problem);
    reading->digest = fnv1a_64(reading->digest, *text, length + 1);
    if (!form->fits(*text))
        return problem_invalid(reading->problem, member->name, "expected a file with %s", form->name);
    return 0;
}

/* Leaves the reader before the first item. An absent list is empty. */
static int enter_list(const struct json_member *member, size_t most, struct json_reader *reader, size_t *count,
                      struct problem *problem)
{
    *reader = json_member_reader(member);
    *count = json_member_items(member);
    if (member->value.length && !json_reader_enter(reader, JSON_KIND_ARRAY))
        return problem_invalid(problem, member->name, "expected a list");
    return *count > most ? problem_invalid(problem, member->name, "expected at most %zu items", most) : 0;
}

static struct json_span next_item(struct json_reader *reader)
{
    struct json_span item = { "", 0 };
    if (json_reader_item(reader))
        json_reader_skip(reader, &item);
    return item;
}

static int read_list(struct reading *reading, const struct json_member *member, const struct form *form, size_t most,
                     struct text_list *list)
{
    struct json_reader reader;
    if (enter_list(member, most, &reader, &list->count, reading->problem))
        return reading->problem->status;
    if (!(list->items = arena_take(reading->arena, list->count + 1, sizeof *list->items)))
        return problem_no_memory(reading->problem);
    for (size_t i = 0; i < list->count; i++)
        if (read_text(reading, &(struct json_member){ member->name, next_item(&reader) }, form, &list->items[i]))
            return problem_invalid(reading->problem, member->name, "item %zu is not %s", i + 1, form->name);
    return 0;
}

int acme_read_names(const struct json_member *member, struct arena *arena, struct text_list *names,
                    struct problem *problem)
{
    if (read_list(&(struct reading){ .arena = arena, .problem = problem }, member, &name_form, ACME_NAMES_MAX, names))
        return problem->status;
    return names->count ? 0 : problem_invalid(problem, member->name, "expected at least one name");
}

static int read_certificate(struct reading *reading, struct json_span object, struct wanted_certificate *wanted)
{
    JSON_MEMBERS(members, names, key, request);
    *wanted = (struct wanted_certificate){ 0 };
    if (json_members_take(object, members.all, NULL, reading->problem) ||
        acme_read_names(&members.names, reading->arena, &wanted->names, reading->problem) ||
        read_file(reading, &members.key, &pem_form, &wanted->key))
        return reading->problem->status;
    if (read_file(reading, &members.request, &pem_form, &wanted->request))
        return reading->problem->status;

    const char *end = strstr(wanted->request, SITES_INHERITED);
    if (!end)
        return 0;
    wanted->inherited = end + strlen(SITES_INHERITED);
    wanted->request = arena_copy(reading->arena, wanted->request, (size_t)(end - wanted->request));
    return wanted->request ? 0 : problem_no_memory(reading->problem);
}

static int read_certificates(struct reading *reading, const struct json_member *member, struct acme_settings *settings)
{
    struct json_reader reader;
    size_t count;
    if (enter_list(member, ACME_CERTIFICATES_MAX, &reader, &count, reading->problem))
        return reading->problem->status;
    if (!(settings->certificates = arena_take(reading->arena, count + 1, sizeof *settings->certificates)))
        return problem_no_memory(reading->problem);
    for (size_t i = 0; i < count; i++)
        if (read_certificate(reading, next_item(&reader), &settings->certificates[i]))
            return problem_within(reading->problem, "%s[%zu]", member->name, i);
    settings->certificate_count = count;
    return 0;
}

int acme_read_resolver(const struct json_member *member, struct arena *arena, struct endpoint *resolver,
                       struct problem *problem)
{
    const char *text = json_member_text(member, arena);
    if (member->value.length && (!text || !endpoint_parse(text, resolver) || resolver->family == AF_UNSPEC))
        return problem_invalid(problem, member->name, "expected ADDRESS:PORT");
    return 0;
}

static int read_members(struct reading *reading, struct acme_settings *settings)
{
    JSON_MEMBERS(members, directory, email, root, resolver, account_key, thumbprint, peer_key, state, peers, addresses,
                 certificates);
    if (json_members_take(settings->source, members.all, NULL, reading->problem) ||
        read_text(reading, &members.directory, &url_form, &settings->directory) ||
        read_text(reading, &members.email, &email_form, &settings->email) ||
        (members.root.value.length && read_file(reading, &members.root, &pem_form, &settings->root)) ||
        acme_read_resolver(&members.resolver, reading->arena, &settings->resolver, reading->problem) ||
        read_file(reading, &members.account_key, &pem_form, &settings->account_key) ||
        read_file(reading, &members.thumbprint, &thumbprint_form, &settings->thumbprint) ||
        read_file(reading, &members.peer_key, &peer_key_form, &settings->peer_key) ||
        read_text(reading, &members.state, &path_form, &settings->state) ||
        read_list(reading, &members.peers, &endpoint_form, HOSTS_MAX, &settings->peers) ||
        read_list(reading, &members.addresses, &host_form, HOSTS_MAX, &settings->addresses))
        return reading->problem->status;
    return read_certificates(reading, &members.certificates, settings);
}

int acme_settings_read(const struct json_member *member, struct arena *arena, struct acme_settings *settings,
                       struct problem *problem)
{
    const struct json_span value = member->value;
    *settings = (struct acme_settings){ 0 };
    if (!value.length)
        return 0;
    struct reading reading = { arena, fnv1a_64(FNV1A_64_START, value.bytes, value.length), problem };
    settings->source = (struct json_span){ arena_copy(arena, value.bytes, value.length), value.length };
    if (!settings->source.bytes)
        return problem_no_memory(problem);
    if (read_members(&reading, settings))
        return problem_within(problem, "%s", member->name);
    settings->digest = reading.digest;
    return 0;
}

const char *acme_find_pair(const struct acme_settings *settings, const char *name)
{
    array_each(settings->certificates, settings->certificate_count, wanted) {
        for (size_t k = 0; wanted->pairs && k < wanted->names.count; k++)
            if (!strcmp(wanted->names.items[k], name))
                return wanted->pairs[k];
    }
    return NULL;
}
