/*
 * incidents.c - what people are told of, see incidents.h
 *
 * The open incidents and the notices that wait are one document, so that one write changes both: no kill leaves an
 * incident without its notice. An open incident is the notice of its beginning (notice.h), whose "routes" are those on
 * which that was or will be delivered. Nothing of the document is shared with a caller.
 */
#include "agent/notices/incidents.h"

#include <errno.h>
#include <pthread.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/random.h>

#include "agent/base/clock.h"
#include "agent/base/log.h"
#include "agent/notices/notice.h"
#include "agent/notices/routes.h"
#include "common/base/cleanup.h"
#include "common/base/fs.h"
#include "common/base/hex.h"
#include "common/base/json.h"
#include "common/base/utf8.h"
#include "common/base/variadic.h"

/* A notice's line has to fit into a remark. */
#define TEXT_BYTES_MAX (MEMORIES_REMARK_BYTES_MAX - 200)
#define INCIDENT_ID_BYTES 16
#define ROUTE_KEY_PREFIX "notices/"

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct {
    json_object *document;
    json_object *open;   /* its member: {"DEPLOYMENT KEY": incident}; NULL while closed */
    json_object *outbox; /* its member */
    bool has_changed;    /* since the last attempt to write it */
    bool is_unwritten;   /* that attempt has failed */
    struct ledger ledger;
    struct routes routes;
    int news_fd;
} book;

/* ---- On disk ---- */

static void write_book(void)
{
    AUTO_FREE char *text = json_write(book.document, JSON_C_TO_STRING_PLAIN | JSON_C_TO_STRING_NOSLASHESCAPE);
    int failed = !text ? ENOMEM : fs_make_directory(book.routes.settings->directory, 0700, FS_SYNC_NAME, NULL);
    if (!failed)
        failed = ledger_write(&book.ledger, text);
    if (failed && !book.is_unwritten)
        log_line(LOG_WARNING, NULL,
                 "can't write the incident files %s.*: %s; incidents are kept in memory until writing works "
                 "again",
                 book.ledger.path, strerror(failed));
    book.is_unwritten = failed != 0;
    book.has_changed = false;
}

static void leave(void)
{
    if (book.has_changed) {
        write_book();
        eventfd_write(book.news_fd, 1);
    }
    pthread_mutex_unlock(&lock);
}

/* Takes the lock and returns true, unless the book is closed. */
static bool enter(struct subject subject)
{
    pthread_mutex_lock(&lock);
    if (!book.open) {
        pthread_mutex_unlock(&lock);
        return false;
    }
    if (routes_learn(&book.routes, subject) && json_count(book.outbox))
        eventfd_write(book.news_fd, 1);
    return true;
}

static json_object *read_document(void)
{
    AUTO_FREE char *text = ledger_read(&book.ledger);
    if (!text && errno != ENOENT)
        log_line(LOG_WARNING, NULL, "can't read the incident files %s.*: %s; open incidents will be reported again",
                 book.ledger.path, errno == EBADMSG ? "the files are damaged" : strerror(errno));
    return text ? json_tokener_parse(text) : json_object_new_object();
}

bool incidents_open(const struct settings *settings)
{
    book.routes.settings = settings;
    book.news_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    book.ledger.path = book.news_fd < 0 ? NULL : text_format("%s/incidents", settings->directory);
    book.document = book.ledger.path ? read_document() : NULL;
    book.outbox = json_ensure_array(book.document, "outbox");
    book.open = book.outbox ? json_ensure_object(book.document, "open") : NULL;
    if (!book.open) {
        log_line(LOG_ERR, NULL, "can't store incidents: %s", strerror(errno));
        incidents_close();
        return false;
    }
    if (!book.ledger.number)
        write_book(); /* takes its room while there is some */
    return true;
}

void incidents_close(void)
{
    json_object_put(book.document);
    free(book.ledger.path);
    routes_clear(&book.routes);
    cleanup_fd(&book.news_fd);
    memset(&book, 0, sizeof book);
}

bool incidents_save(void)
{
    if (!enter((struct subject){ 0 }))
        return true;
    if (book.is_unwritten)
        write_book();
    bool is_saved = !book.is_unwritten;
    leave();
    return is_saved;
}

void incidents_limit_times(void)
{
    if (!enter((struct subject){ 0 }))
        return;
    if (clock_limit_times(book.document, clock_ms()))
        book.has_changed = true;
    leave();
}

/* ---- Beginning ---- */

/* The name of an incident in book.open. */
static char *name_of(struct subject subject, const char *key)
{
    return text_format("%s %s", subject.record ? json_get_string(subject.record, "id") : "agent", key);
}

static void log_notice(json_object *notice)
{
    AUTO_FREE char *line = notice_line(notice);
    log_line(notice_is_over(notice) ? LOG_INFO : LOG_WARNING, json_get_string(notice, "deployment_id"), "%s",
             line ? line : "out of memory");
}

static json_object *incident_new(struct subject subject, const char *key, const char *text)
{
    unsigned char random[INCIDENT_ID_BYTES];
    char id[2 * INCIDENT_ID_BYTES + 1];
    AUTO_FREE char *line = utf8_repair(text);
    if (!line || getrandom(random, sizeof random, 0) != sizeof random)
        return NULL;
    hex_write(random, sizeof random, id);
    text_shorten(line, TEXT_BYTES_MAX);
    AUTO_JSON json_object *incident =
        json_build(JSON_TEXT("incident", id), JSON_TEXT("deployment_id", json_get_string(subject.record, "id")),
                   JSON_TEXT("name", json_get_string(subject.record, "name")), JSON_TEXT("key", key),
                   JSON_TEXT("text", line), JSON_INT("since_ms", clock_ms()));
    int failed = !incident || !json_set_new_array(incident, "routes");
    return failed ? NULL : STEAL(incident);
}

/* Has the incident told on those of its routes from `first` on. ending may be NULL. */
static void tell(json_object *incident, size_t first, bool is_over, const char *ending)
{
    AUTO_JSON json_object *notice = json_copy(incident);
    json_object *routes = json_get_array(notice, "routes");
    book.has_changed = true;
    if (!routes || (is_over && json_fill(notice, JSON_INT("until_ms", clock_ms()), JSON_TEXT("ending", ending))))
        return;
    if (is_over)
        log_notice(notice);
    if (json_count(routes) == first || (first && json_object_array_del_idx(routes, 0, first)))
        return;
    AUTO_FREE char *id = notice_id(notice);
    const char *key = json_get_string(notice, "key");
    const char *failing = text_begins_with(key, ROUTE_KEY_PREFIX) ? strchr(key, '/') + 1 : NULL;
    outbox_add(book.outbox, json_ref(notice));
    if (id && failing) /* that a route fails is no news when it arrives there */
        outbox_settle(book.outbox, id, failing);
}

static void begin(struct subject subject, const char *key, const char *text)
{
    AUTO_FREE char *name = name_of(subject, key);
    if (!name || !text)
        return;
    json_object *incident = json_get(book.open, name);
    bool is_new = !incident;
    if (is_new && json_set_new(book.open, name, incident = incident_new(subject, key, text)))
        return;
    if (is_new)
        log_notice(incident);
    json_object *routes = json_get_array(incident, "routes");
    size_t told_count = json_count(routes);
    routes_add(&book.routes, subject, routes);
    if (is_new || json_count(routes) > told_count)
        tell(incident, told_count, false, NULL);
}

void incident_begin(struct subject subject, const char *key, const char *format, ...)
{
    AUTO_FREE char *text = VARIADIC_TEXT(format);
    if (!enter(subject))
        return;
    begin(subject, key, text);
    leave();
}

/* ---- Ending ---- */

static void end(const char *name, const char *ending)
{
    json_object *incident = json_get(book.open, name);
    if (!incident)
        return;
    tell(incident, 0, true, ending);
    json_object_object_del(book.open, name);
}

void incident_end(struct subject subject, const char *key)
{
    AUTO_FREE char *name = name_of(subject, key);
    if (!name || !enter(subject))
        return;
    end(name, NULL);
    leave();
}

void incidents_dismiss(struct subject subject, const char *prefix, json_object *kept, const char *ending)
{
    AUTO_FREE char *first = name_of(subject, prefix);
    if (!first || !enter(subject))
        return;
    json_each_member(book.open, name, incident)
        if (text_begins_with(name, first) && !json_get(kept, json_get_string(incident, "key")))
            end(name, ending);
    leave();
}

/* {route: anything} of those on which a notice waits, or an end will be told. It may share the notices. */
static json_object *routes_in_use(void)
{
    AUTO_JSON json_object *used = outbox_heads(book.outbox);
    json_each_member(book.open, name, incident)
        json_each_string(json_get_array(incident, "routes"), route)
            if (json_set_bool(used, route, true))
                return NULL;
    return STEAL(used);
}

void incidents_end_deleted(json_object *records)
{
    if (!enter((struct subject){ 0 }))
        return;
    json_each_member(book.open, name, incident) {
        const char *id = json_get_string(incident, "deployment_id");
        if (id && !json_get(records, id))
            end(name, "the deployment was deleted");
    }
    AUTO_JSON json_object *used = routes_in_use();
    if (used)
        routes_forget_deleted(&book.routes, records, used);
    if (json_count(book.outbox))
        eventfd_write(book.news_fd, 1);
    json_object_put(STEAL(used)); /* it shares the notices, so not without the lock */
    leave();
}

/* ---- Showing ---- */

json_object *incidents_list(void)
{
    static const char *const copied[] = { "deployment_id", "key", "text" };
    json_object *list = json_object_new_array();
    if (!list || !enter((struct subject){ 0 }))
        return list;
    json_each_member(book.open, name, incident) {
        AUTO_JSON json_object *entry = json_object_new_object();
        int failed = json_set_string(entry, "since", clock_time_text(json_get_int(incident, "since_ms", 0)).text);
        for (size_t i = 0; i < ARRAY_COUNT(copied); i++)
            failed |= json_set_string(entry, copied[i], json_get_string(incident, copied[i]));
        if (!failed)
            json_add(list, STEAL(entry));
    }
    leave();
    return list;
}

/* ---- Delivering ---- */

int incidents_news_fd(void)
{
    return book.news_fd;
}

static json_object *list_deliveries(void)
{
    AUTO_JSON json_object *heads = outbox_heads(book.outbox);
    AUTO_JSON json_object *deliveries = json_object_new_object();
    if (!heads)
        return NULL;
    json_each_member(heads, route, notice) {
        json_object *delivery = json_set_new_object(deliveries, route);
        AUTO_FREE char *id = notice_id(notice);
        const char *url;
        if (!id || json_set_string(delivery, "id", id) || json_set_new(delivery, "notice", json_copy(notice)) ||
            (routes_find_url(&book.routes, route, &url) && json_set_string(delivery, "url", url)))
            return NULL;
    }
    return STEAL(deliveries);
}

json_object *incidents_deliveries(void)
{
    if (!enter((struct subject){ 0 }))
        return NULL;
    json_object *deliveries = list_deliveries();
    leave();
    return deliveries;
}

static bool is_waited_for(const char *route)
{
    AUTO_JSON json_object *heads = outbox_heads(book.outbox);
    return json_get(heads, route) != NULL;
}

void incidents_settle(const char *id, const char *route, bool is_delivered)
{
    AUTO_FREE char *key = text_format(ROUTE_KEY_PREFIX "%s", route);
    if (!enter((struct subject){ 0 }))
        return;
    outbox_settle(book.outbox, id, route);
    book.has_changed = true;
    json_each_member(book.open, name, incident)
        if (key && strcmp(json_get_string(incident, "key"), key) == 0 && (is_delivered || !is_waited_for(route)))
            end(name, is_delivered ? NULL : "the undelivered notifications were discarded");
    leave();
}

void incidents_report_route(const char *route, json_object *notice, const char *text)
{
    const char *id = json_get_string(notice, "deployment_id");
    AUTO_FREE char *key = text_format(ROUTE_KEY_PREFIX "%s", route);
    AUTO_JSON json_object *record = id ? json_object_new_object() : NULL;
    if (!key || (id && json_fill(record, JSON_TEXT("id", id), JSON_TEXT("name", json_get_string(notice, "name")))))
        return;
    incident_begin((struct subject){ .record = record }, key, "%s", text);
}
