/* traffic.c - watches and disturbs a machine driver's requests and commands, see driver.h */
#include "sdk/check/driver/driver.h"

#include <pthread.h>
#include <string.h>
#include <sys/param.h>

#include "common/base/cleanup.h"
#include "common/base/text.h"
#include "core/base/json.h"
#include "sdk/check/watch/probe.h"

#define PAGING_DEPTH_MAX 3

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER; /* for `exchanges` */
static json_object *exchanges;                           /* [{"path", "further", "has_machines"}] */
static const char *text_to_lose;
static bool has_lost;
static struct check *guarding;
static json_object *guarded;

/* ---- Pages ---- */

static bool is_set(json_object *value)
{
    if (json_object_is_type(value, json_type_string))
        return json_object_get_string_len(value) > 0;
    return json_object_get_boolean(value);
}

/* The member by which a body announces a further page, in the usual APIs; or NULL. entries: how many the page has. */
static const char *find_further(json_object *object, int64_t entries, int depth)
{
    static const char *const pointers[] = { "next",        "next_page",     "nextPage", "next_page_token", "nextLink",
                                            "next_cursor", "nextPageToken", "has_more", "hasMore",         NULL };
    static const char *const totals[] = { "pages", "last_page", "total_pages", "totalPages", NULL };
    static const char *const counts[] = { "total_count", "totalCount", "total_entries", NULL };
    int64_t page = json_get_int(object, "page", 0);

    json_each_member(depth < PAGING_DEPTH_MAX ? object : NULL, key, value) {
        bool has_next = text_is_listed(key, pointers) && is_set(value);
        bool has_more_pages = page && text_is_listed(key, totals) && json_get_int(object, key, 0) > page;
        bool has_more_entries = text_is_listed(key, counts) && json_get_int(object, key, 0) > entries;
        if (has_next || has_more_pages || has_more_entries)
            return key;

        const char *inner = find_further(json_get_object(object, key), entries, depth + 1);
        if (inner)
            return inner;
    }
    return NULL;
}

/* The length of the body's longest array. */
static size_t count_entries(json_object *body)
{
    size_t count = json_count(body);
    json_each_member(json_object_is_type(body, json_type_object) ? body : NULL, key, value) {
        count = MAX(count, json_count(value));
    }
    return count;
}

/* Some services announce a further page until one is empty. */
static int note_further(json_object *exchange, const struct memories_http_response *response)
{
    AUTO_JSON json_object *body = response->body_bytes ? json_tokener_parse(response->body) : NULL;
    int64_t entries = (int64_t)count_entries(body);
    if (!entries)
        return 0;

    /* A total may change between two pages, so it only counts on the first. */
    if (json_find(exchanges, "path", json_get_string(exchange, "path")) != exchange)
        entries = INT64_MAX;

    const char *link = text_find_header(response->headers, "link");
    if (link && (strstr(link, "rel=\"next\"") || strstr(link, "rel=next")))
        return json_set_string(exchange, "further", "the header Link");

    const char *member = json_object_is_type(body, json_type_object) ? find_further(body, entries, 0) : NULL;
    return member ? json_set_format(exchange, "further", "`%s`", member) : 0;
}

static void record(const struct memories_http_request *request, const struct memories_http_response *response)
{
    LOCK_SCOPE(&lock);
    json_object *exchange = json_add_new_object(exchanges);
    json_set_format(exchange, "path", "%.*s", (int)strcspn(request->url, "?"), request->url);
    json_set_bool(exchange, "has_machines", response->body_bytes && strstr(response->body, "memories-"));
    note_further(exchange, response);
}

/* A driver may also fetch one page of something else, such as the account's projects. */
static bool announces_machines(json_object *exchange)
{
    bool is_only_path = true;
    json_each(exchanges, other)
        is_only_path &= json_says(other, "path", json_get_string(exchange, "path"));
    return json_get(exchange, "further") && (is_only_path || json_get_bool(exchange, "has_machines", false));
}

static bool is_followed(size_t number)
{
    const char *path = json_get_string(json_at(exchanges, number), "path");
    for (size_t i = number + 1; i < json_count(exchanges); i++) {
        json_object *later = json_at(exchanges, i);
        if (json_says(later, "path", path) || json_get_bool(later, "has_machines", false))
            return true;
    }
    return false;
}

const char *traffic_unread_page(void)
{
    for (size_t i = 0; i < json_count(exchanges); i++)
        if (announces_machines(json_at(exchanges, i)) && !is_followed(i))
            return json_get_string(json_at(exchanges, i), "further");
    return NULL;
}

size_t traffic_further_pages(void)
{
    size_t count = 0;
    json_each(exchanges, exchange)
        count += announces_machines(exchange);
    return count;
}

/* ---- Requests ---- */

static bool is_to_lose(const struct memories_http_request *request)
{
    if (!text_to_lose || has_lost || text_equals(request->method, "GET"))
        return false;
    return strstr(request->url, text_to_lose) ||
           (request->body && memmem(request->body, request->body_bytes, text_to_lose, strlen(text_to_lose)));
}

static bool on_exchange(const struct memories_http_request *request, const struct memories_http_response *response)
{
    record(request, response);
    if (!is_to_lose(request) || response->status / 100 != 2)
        return true;

    has_lost = true;
    return false;
}

void traffic_begin(void)
{
    LOCK_SCOPE(&lock);
    json_replace(&exchanges, json_object_new_array());
    probe.on_exchange = on_exchange;
}

size_t traffic_count(void)
{
    return json_count(exchanges);
}

void traffic_lose_answer(const char *text)
{
    text_to_lose = text;
}

bool traffic_has_lost(void)
{
    return has_lost;
}

/* ---- Commands ---- */

static bool names_host(const char *word, const char *address)
{
    const char *account_end = strrchr(word, '@');
    return text_equals(account_end ? account_end + 1 : word, address);
}

static bool logs_in(const struct memories_command *command, json_object *machine)
{
    bool is_ssh = false, has_address = false;
    for (const char *const *word = command->words; word && *word; word++) {
        is_ssh |= text_equals(basename(*word), "ssh");
        has_address |= names_host(*word, json_get_string(machine, "address"));
    }
    return is_ssh && has_address;
}

static bool on_command(const struct memories_command *command)
{
    json_each(guarded, machine) {
        if (!logs_in(command, machine))
            continue;

        /* The case goes on, and deletes its machines. */
        check_break(&(struct check){ .report = guarding->report }, RULE_DRIVERS, NULL,
                    "`delete`, `power` and `list` must use only the service's API, because a broken machine "
                    "accepts no login",
                    "one of the driver's functions logs in to the machine by ssh");
        return guarding->subject->options->may_log_in;
    }
    return true;
}

void traffic_forbid_logins(struct check *check, json_object *machines)
{
    guarding = check;
    json_replace(&guarded, json_ref(machines));
    probe.on_command = on_command;
}
