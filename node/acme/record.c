/* record.c - creates, merges, writes and reads records; see record.h */
#include "node/acme/record.h"

#include <arpa/nameser.h>
#include <inttypes.h>
#include <nettle/sha2.h>
#include <stdio.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/hex.h"
#include "common/base/text.h"

#define RECORD_FORMAT 1
#define NUMBER_MAX (INT64_C(1) << 53) /* leaves room for sums */

static const char *const outcome_names[OUTCOME_COUNT] = { "unknown", "unsent", "refused", "issued" };

int64_t record_read_number(const struct json_member *member)
{
    int64_t number = json_member_integer(member, 0);
    return number > 0 && number < NUMBER_MAX ? number : 0;
}

void record_write_names(const struct text_list *names, struct buffer *text)
{
    buffer_add(text, "\"names\":[");
    for (size_t i = 0; i < names->count; i++)
        buffer_add_member(text, i ? "," : "", names->items[i]);
    buffer_add(text, "]");
}

/* ---- The state of the orders ---- */

void order_state_clear(struct order_state *orders)
{
    free(STEAL(orders->chain));
    free(STEAL(orders->names));
}

static void move_chain(struct order_state *orders, struct order_state *other)
{
    order_state_clear(orders);
    orders->chain = STEAL(other->chain);
    orders->names = STEAL(other->names);
    memcpy(orders->id, other->id, sizeof orders->id);
    orders->advised_at = 0;
    orders->lifetime = other->lifetime;
}

bool order_state_set_chain(struct order_state *orders, const char *chain, const char *key, int64_t obtained_at)
{
    __attribute__((cleanup(order_state_clear))) struct order_state read = { .lifetime.obtained_at = obtained_at };
    if (strlen(chain) > CHAIN_BYTES_MAX || !x509_read_validity(chain, &read.lifetime.validity) ||
        !x509_chain_fits(chain, key) || !(read.chain = strdup(chain)) ||
        !(read.names = x509_read_names(chain, read.id)))
        return false;
    move_chain(orders, &read);
    return true;
}

bool order_state_serves(const struct order_state *orders, const char *name)
{
    return orders->chain && (!*orders->names || strcasestr(orders->names, SHORT_TEXT(NS_MAXDNAME, " %s ", name)));
}

int64_t order_state_renewal(const struct order_state *orders, int64_t now)
{
    int64_t planned = schedule_renewal(&orders->lifetime, now);
    return orders->advised_at && orders->advised_at < planned ? orders->advised_at : planned;
}

/* By the date of issue, not of expiry: an authority may shorten its certificates' lives. */
static bool is_newer(const struct validity *one, const struct validity *other)
{
    return one->not_before != other->not_before ? one->not_before > other->not_before
                                                : one->not_after > other->not_after;
}

bool order_state_merge(struct order_state *orders, struct order_state *other, int64_t now)
{
    attempts_clamp(&other->attempts, now);
    bool has_news = attempts_merge(&orders->attempts, &other->attempts);
    if (has_news && attempts_last(&orders->attempts)->id == attempts_last(&other->attempts)->id) {
        orders->failure = other->failure;
        memcpy(orders->verdicts, other->verdicts, sizeof orders->verdicts);
    }
    if (!other->chain || (orders->chain && !is_newer(&other->lifetime.validity, &orders->lifetime.validity)))
        return has_news;
    move_chain(orders, other);
    return true;
}

void order_state_write(const struct order_state *orders, struct buffer *text)
{
    buffer_add_member(text, "\"chain\":", orders->chain);
    buffer_printf(text, ",\"obtained_at\":%" PRId64 ",\"attempts\":[", orders->lifetime.obtained_at);
    for (size_t i = 0; i < orders->attempts.count; i++) {
        const struct attempt *attempt = &orders->attempts.items[i];
        buffer_printf(text, "%s{\"id\":%" PRIu32 ",\"at\":%" PRId64 ",\"outcome\":\"%s\",\"subset\":%" PRIu32 "}",
                      i ? "," : "", attempt->id, attempt->at, outcome_names[attempt->outcome], attempt->subset);
    }
    buffer_printf(text, "],\"verdicts\":\"%s\",\"cause\":", orders->verdicts);
    buffer_add_string(text, cause_name(orders->failure.cause));
    buffer_add_member(text, ",\"problem\":", orders->failure.text);
}

static bool read_attempt(struct json_span object, struct attempts *attempts)
{
    JSON_MEMBERS(members, id, at, outcome, subset);
    if (json_members_take(object, members.all, NULL, &(struct problem){ 0 }))
        return false;
    struct attempt attempt = { .id = (uint32_t)record_read_number(&members.id),
                               .at = record_read_number(&members.at),
                               .subset = (uint32_t)record_read_number(&members.subset) };
    for (enum outcome outcome = 0; outcome < OUTCOME_COUNT; outcome++)
        if (json_member_is(&members.outcome, outcome_names[outcome]))
            attempt.outcome = outcome;
    attempts_note(attempts, attempt);
    return true;
}

/* A broken chain is left out, and the attempts still count. */
bool order_state_read(struct json_span object, const char *key, struct order_state *orders)
{
    JSON_MEMBERS(members, chain, obtained_at, attempts, cause, problem, verdicts);
    AUTO_ARENA struct arena arena = { 0 };
    if (json_members_take(object, members.all, NULL, &(struct problem){ 0 }))
        return false;
    struct json_reader reader = json_member_reader(&members.attempts);
    if (!json_reader_enter(&reader, JSON_KIND_ARRAY))
        return false;
    for (struct json_span item; json_reader_item(&reader) && json_reader_skip(&reader, &item);)
        if (!read_attempt(item, &orders->attempts))
            return false;
    const char *chain = json_member_text(&members.chain, &arena), *words = json_member_text(&members.problem, &arena);
    const char *verdicts = json_member_text(&members.verdicts, &arena);
    if (verdicts)
        snprintf(orders->verdicts, sizeof orders->verdicts, "%.*s", (int)strspn(verdicts, "-ro"), verdicts);
    if (chain)
        order_state_set_chain(orders, chain, key, record_read_number(&members.obtained_at));
    for (enum cause cause = CAUSE_NONE + 1; words && cause < CAUSE_COUNT; cause++)
        if (json_member_is(&members.cause, cause_name(cause)))
            diagnosis_set(&orders->failure, cause, "%s", words);
    return true;
}

/* ---- Records ---- */

static void digest_text(struct sha256_ctx *hash, const char *text)
{
    sha256_update(hash, strlen(text) + 1, (const uint8_t *)text);
}

static void set_id(struct record *record)
{
    struct sha256_ctx hash;
    uint8_t digest[RECORD_ID_LENGTH / 2];
    sha256_init(&hash);
    digest_text(&hash, record->directory);
    digest_text(&hash, record->key);
    for (size_t i = 0; i < record->names.count; i++)
        digest_text(&hash, record->names.items[i]);
    sha256_digest(&hash, sizeof digest, digest);
    hex_write(digest, sizeof digest, record->id);
}

struct record *record_new(const char *directory, const struct text_list *names, const char *key)
{
    struct record *record = calloc(1, sizeof *record);
    if (!record)
        return NULL;
    const char **items = arena_take(&record->arena, names->count, sizeof *items);
    bool is_whole = items && arena_keep(&record->arena, directory, &record->directory) &&
                    arena_keep(&record->arena, key, &record->key);
    for (size_t i = 0; is_whole && i < names->count; i++)
        is_whole = arena_keep(&record->arena, names->items[i], &items[i]);
    if (!is_whole) {
        record_free(record);
        return NULL;
    }
    qsort(items, names->count, sizeof *items, text_compare_elements);
    record->names = (struct text_list){ items, names->count };
    set_id(record);
    return record;
}

void record_free(struct record *record)
{
    if (!record)
        return;
    order_state_clear(&record->orders);
    arena_clear(&record->arena);
    free(record);
}

void record_write(const struct record *record, struct buffer *text)
{
    buffer_printf(text, "{\"format\":%d,", RECORD_FORMAT);
    record_write_names(&record->names, text);
    buffer_add_member(text, ",\"directory\":", record->directory);
    buffer_add_member(text, ",\"key\":", record->key);
    buffer_printf(text, ",\"circumstances\":%" PRIu32 ",\"changed_at\":%" PRId64 ",", record->circumstances,
                  record->changed_at);
    order_state_write(&record->orders, text);
    buffer_add(text, "}\n");
}

struct record *record_read(const char *text, size_t length)
{
    JSON_MEMBERS(members, format, names, directory, key, circumstances, changed_at);
    const struct json_span object = { text, length };
    AUTO_ARENA struct arena arena = { 0 };
    struct text_list names;
    struct problem ignored;
    if (json_members_take(object, members.all, NULL, &ignored) ||
        record_read_number(&members.format) != RECORD_FORMAT ||
        acme_read_names(&members.names, &arena, &names, &ignored))
        return NULL;
    const char *directory = json_member_text(&members.directory, &arena), *key = json_member_text(&members.key, &arena);
    struct record *record = directory && key ? record_new(directory, &names, key) : NULL;
    if (!record || !order_state_read(object, key, &record->orders)) {
        record_free(record);
        return NULL;
    }
    record->circumstances = (uint32_t)record_read_number(&members.circumstances);
    record->changed_at = record_read_number(&members.changed_at);
    return record;
}

bool record_covers(const struct record *record, const char *name)
{
    return bsearch(&name, record->names.items, record->names.count, sizeof name, text_compare_elements);
}

bool record_is_for(const struct record *record, const char *directory, const struct text_list *names)
{
    bool is_same = record->names.count == names->count && !strcmp(record->directory, directory);
    for (size_t i = 0; is_same && i < names->count; i++)
        is_same = record_covers(record, names->items[i]);
    return is_same;
}
