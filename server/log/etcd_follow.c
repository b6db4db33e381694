/* etcd_follow.c - loads the notes from etcd at one revision, then watches them; see etcd.h */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "common/base/array.h"
#include "common/base/clock.h"
#include "common/base/json.h"
#include "common/base/utf8.h"
#include "server/log/etcd.h"
#include "server/log/wire.h"

/* etcd limits a page by its keys only, so the next one's number follows from the size of the last. */
#define PAGE_BYTES ((size_t)4 << 20)
#define FIRST_PAGE_KEYS 64
#define PAGE_GROWTH 8
#define PAGE_TIMEOUT_MS 60000
/* A watch does not tell that its member hangs. */
#define CHECK_INTERVAL_MS 2000
#define STALLED_CHECKS_MAX 15
#define BATCH_CHANGES 1000

/* ---- Keys and values ---- */

struct pair {
    char *key;
    size_t key_bytes;
    int64_t revision;
    json_object *json;
};

static int read_pair(json_object *json, struct arena *arena, struct pair *pair, struct problem *problem)
{
    *pair = (struct pair){ .json = json, .revision = etcd_get_number(json, "mod_revision") };
    pair->key = etcd_get_bytes(json, "key", arena, &pair->key_bytes);
    return pair->key ? 0 : problem_no_memory(problem);
}

static bool is_head(const struct pair *pair)
{
    return pair->key_bytes == strlen(ETCD_HEAD) && !strcmp(pair->key, ETCD_HEAD);
}

static void report_damage(const struct pair *pair, const char *why)
{
    AUTO_FREE char *key = utf8_repair(pair->key);
    AUTO_BUFFER struct buffer quoted = { 0 };
    buffer_add_string(&quoted, key);
    fprintf(stderr, "memories-server: skipping etcd's key %.400s of revision %" PRId64 ": %s\n",
            quoted.failed ? "?" : quoted.data, pair->revision, why);
}

static bool split_key(const struct pair *pair, const char *prefix, struct arena *arena, struct note *note)
{
    const char *space = pair->key + strlen(prefix), *slash = strchr(space, '/');
    if (!slash || strlen(pair->key) != pair->key_bytes)
        return false;
    note->space = arena_copy(arena, space, (size_t)(slash - space));
    note->id = slash + 1;
    return !note->space || wire_names_note(note);
}

/* A damaged value counts as a deletion, so that servers which have seen the one before agree with those which load. */
static int add_pair(const struct pair *pair, bool is_deletion, struct batch *batch, struct problem *problem)
{
    bool is_embedding = text_begins_with(pair->key, ETCD_VECTORS);
    if (!is_embedding && !text_begins_with(pair->key, ETCD_NOTES))
        return 0;
    struct change change = { .is_deletion = true, .is_embedding = is_embedding, .note.revision = pair->revision };
    if (!split_key(pair, is_embedding ? ETCD_VECTORS : ETCD_NOTES, &batch->arena, &change.note)) {
        if (!is_deletion)
            report_damage(pair, is_embedding ? "expected SPACE/ID after " ETCD_VECTORS
                                             : "expected SPACE/ID after " ETCD_NOTES);
        return 0;
    }
    if (!change.note.space)
        return problem_no_memory(problem);
    const struct note *last = batch->count ? &batch->changes[batch->count - 1].note : NULL;
    change.note.position = last && last->revision == pair->revision ? last->position + 1 : 0;
    if (!is_deletion) {
        AUTO_ARENA struct arena scratch = { 0 };
        size_t bytes;
        const char *value = etcd_get_bytes(pair->json, "value", &scratch, &bytes);
        int status =
            value ? wire_read_value(value, bytes, &batch->arena, &change, problem) : problem_no_memory(problem);
        if (status >= 500)
            return status;
        if (status)
            report_damage(pair, problem->message);
        change.is_deletion = status != 0;
    }
    return batch_add(batch, &change, problem);
}

/* ---- Loading ---- */

struct load {
    struct key_walk walk;
    size_t page_keys;
    int64_t revision;      /* at which all pages are read */
    int64_t last_revision; /* of any key so far */
    int64_t head_revision;
};

/* A server that knows no embeddings leaves their keys when it replaces or deletes a note. */
static void drop_stale_embeddings(struct etcd *etcd, const struct batch *applied)
{
    array_each(applied->changes, applied->count, change)
        if (change->is_embedding && !change->is_deletion && !change->existed)
            etcd_drop_embedding(etcd, &change->note);
}

static int take_page(struct etcd *etcd, json_object *reply, struct load *load, struct problem *problem)
{
    AUTO_BATCH struct batch batch = { 0 };
    json_object *pairs = json_get_array(reply, "kvs");
    struct pair pair = { 0 };
    for (size_t i = 0; i < json_count(pairs); i++) {
        if (read_pair(json_at(pairs, i), &batch.arena, &pair, problem) || add_pair(&pair, false, &batch, problem))
            return problem->status;
        if (is_head(&pair))
            load->head_revision = pair.revision;
        if (pair.revision > load->last_revision)
            load->last_revision = pair.revision;
    }
    if (pair.key && json_get_bool(reply, "more", false))
        key_walk_pass_key(&load->walk, pair.key, pair.key_bytes,
                          (size_t)etcd_get_number(reply, "count") / json_count(pairs));
    else
        key_walk_pass_range(&load->walk);
    struct checkpoint unchanged = store_checkpoint(etcd->follower.log.store);
    if (store_apply(etcd->follower.log.store, batch.changes, batch.count, &unchanged, problem))
        return problem->status;
    drop_stale_embeddings(etcd, &batch);
    return 0;
}

static size_t next_page_keys(size_t keys, size_t bytes)
{
    return bytes < PAGE_BYTES / PAGE_GROWTH ? keys * PAGE_GROWTH : (size_t)((uint64_t)keys * PAGE_BYTES / bytes) + 1;
}

static int load_page(struct etcd *etcd, struct load *load, struct problem *problem)
{
    if (load->walk.from.failed || load->walk.end.failed)
        return problem_no_memory(problem);
    AUTO_BUFFER struct buffer body = { 0 };
    buffer_printf(&body, "{\"revision\":\"%" PRId64 "\",\"limit\":\"%zu\",", load->revision, load->page_keys);
    etcd_add_bytes(&body, "\"key\":", load->walk.from.data, load->walk.from.length, ",");
    etcd_add_bytes(&body, "\"range_end\":", load->walk.end.data, load->walk.end.length, "}");
    AUTO_CALL struct call call = { "/v3/kv/range", &body, .deadline_ms = clock_monotonic_ms() + PAGE_TIMEOUT_MS,
                                   .reply_bytes_max = 4 * PAGE_BYTES, .is_repeatable = true };
    AUTO_JSON json_object *reply = NULL;
    int status = etcd_call(etcd, &call, &reply, problem);
    if (call.is_too_large && load->page_keys > 1) {
        load->page_keys = load->page_keys / PAGE_GROWTH + 1;
        return 0;
    }
    if (status)
        return status;
    if (json_get_bool(reply, "more", false)) /* the last page of a range may have any size */
        load->page_keys = next_page_keys(load->page_keys, call.reply.body.length);
    return take_page(etcd, reply, load, problem);
}

static int load_all(struct etcd *etcd, const struct etcd_present *present, struct problem *problem)
{
    struct load load = { .page_keys = FIRST_PAGE_KEYS, .revision = present->revision };
    key_walk_begin(&load.walk, ETCD_PREFIX);
    int status = follower_begin_load(&etcd->follower, problem);
    while (!status && !load.walk.is_done)
        status = load_page(etcd, &load, problem);
    key_walk_clear(&load.walk);
    if (status)
        return status;

    /* Without a head, the last change may be a deletion, of which nothing is left. */
    struct checkpoint reached = { .revision = present->is_headless ? load.revision : load.last_revision };
    etcd_name_history(present->cluster, reached.history);
    status = follower_end_load(&etcd->follower, &reached, problem);
    if (status)
        return status;
    etcd->head_revision = load.head_revision ? load.head_revision : reached.revision;
    etcd->watch_revision = load.revision;
    etcd->written_revision = 0;
    follower_advance(&etcd->follower, &reached);
    return 0;
}

/* ---- Watching ---- */

struct watch {
    struct etcd *etcd;
    struct etcd_present present; /* at the last check */
    bool is_of_all_keys;
    bool is_over;       /* another one has to take its place */
    int stalled_checks; /* since the last message: those that have found the store behind */

    struct checkpoint reached;
    struct batch batch;
    int64_t batch_revision, head_revision; /* of the last event, and of the head's */
    bool is_batch_ours;                    /* one of its events is of a key with the prefix */
};

/* Only between two revisions. */
static int apply_batch(struct watch *watch, struct problem *problem)
{
    struct etcd *etcd = watch->etcd;
    if (watch->batch_revision == watch->reached.revision)
        return 0;
    watch->reached.revision = watch->batch_revision;
    int status = 0;
    if (watch->is_batch_ours)
        status =
            store_apply(etcd->follower.log.store, watch->batch.changes, watch->batch.count, &watch->reached, problem);
    batch_clear(&watch->batch);
    watch->is_batch_ours = false;
    if (status)
        return status;
    etcd->head_revision = watch->head_revision;
    if (watch->reached.revision > etcd->watch_revision)
        etcd->watch_revision = watch->reached.revision;
    follower_advance(&etcd->follower, &watch->reached);
    return 0;
}

static int take_event(struct watch *watch, json_object *event, struct problem *problem)
{
    json_object *json = json_get_object(event, "kv");
    int64_t revision = etcd_get_number(json, "mod_revision");
    if (revision <= watch->reached.revision)
        return 0;
    if (revision != watch->batch_revision && watch->batch.count >= BATCH_CHANGES && apply_batch(watch, problem))
        return problem->status;
    struct pair pair;
    if (read_pair(json, &watch->batch.arena, &pair, problem))
        return problem->status;
    bool is_deletion = json_says(event, "type", "DELETE");
    watch->batch_revision = revision;
    watch->is_batch_ours |= text_begins_with(pair.key, ETCD_PREFIX);
    if (is_head(&pair)) {
        watch->head_revision = revision;
        watch->is_over |= is_deletion != watch->is_of_all_keys;
    }
    return add_pair(&pair, is_deletion, &watch->batch, problem);
}

static int take_message(struct watch *watch, const char *line, size_t length, struct problem *problem)
{
    AUTO_JSON json_object *message = NULL;
    if (etcd_read_reply(line, length, &message, problem))
        return problem->status;
    if (etcd_get_number(message, "compact_revision"))
        return problem_set(
            problem, 410, LOG_FORGOTTEN,
            "etcd has compacted changes that this server has not seen, so those changes can no longer be "
            "read");
    const char *reason = json_get_string(message, "cancel_reason");
    if (json_get_bool(message, "canceled", false))
        return problem_set(problem, 503, "unavailable", "etcd has ended the watch: %s", reason ? reason : "");
    if (json_get_bool(message, "created", false))
        follower_is_in_touch(&watch->etcd->follower, etcd_needed_revision(&watch->present));
    watch->stalled_checks = 0;
    json_each(json_get_array(message, "events"), event)
        if (take_event(watch, event, problem))
            return problem->status;
    return json_get_bool(message, "fragment", false) ? 0 : apply_batch(watch, problem);
}

static int check(struct watch *watch, struct problem *problem)
{
    struct etcd *etcd = watch->etcd;
    /* If the store has all that the last check found, the revisions up to then were those of other keys. The next watch
     * needs none of them, so their compaction does no harm. */
    bool is_behind = watch->reached.revision < etcd_needed_revision(&watch->present);
    if (!is_behind && watch->present.revision > etcd->watch_revision)
        etcd->watch_revision = watch->present.revision;
    if (is_behind && ++watch->stalled_checks > STALLED_CHECKS_MAX)
        return problem_set(problem, 503, "unavailable",
                           "etcd has newer changes, but does not send them on this server's watch stream");
    if (etcd_ask_present(etcd, clock_monotonic_ms() + ETCD_TIMEOUT_MS, &watch->present, problem))
        return problem->status;
    follower_is_in_touch(&etcd->follower, etcd_needed_revision(&watch->present));
    watch->is_over |= watch->present.is_headless != watch->is_of_all_keys;
    etcd_measure(etcd, &(struct problem){ 0 }); /* for etcd_room, which can do with the last figure */
    return 0;
}

static int read_messages(struct watch *watch, struct call *call, struct problem *problem)
{
    int64_t check_ms = clock_monotonic_ms() + CHECK_INTERVAL_MS;
    int status = 0;
    while (!status && (!watch->is_over || watch->batch_revision != watch->reached.revision)) {
        const char *line;
        size_t length;
        status = client_read_line(watch->etcd->follower.client, call, check_ms, &line, &length, problem);
        if (!status && line) {
            status = take_message(watch, line, length, problem);
        } else if (!status) {
            status = check(watch, problem);
            check_ms = clock_monotonic_ms() + CHECK_INTERVAL_MS;
        }
    }
    return status;
}

static int64_t first_watched_revision(const struct etcd *etcd)
{
    return etcd->watch_revision ? etcd->watch_revision : 1;
}

/* etcd confirms a watch of a compacted revision, and cancels it a moment later. In between the server would count as
 * ready, although it is about to load all notes again. */
static int check_not_compacted(struct etcd *etcd, struct problem *problem)
{
    AUTO_BUFFER struct buffer body = { 0 };
    AUTO_JSON json_object *reply = NULL;
    buffer_printf(&body, "{\"revision\":\"%" PRId64 "\",\"keys_only\":true,", first_watched_revision(etcd));
    etcd_add_text(&body, "\"key\":", ETCD_HEAD, "}");
    return etcd_ask(etcd, "/v3/kv/range", &body, &reply, problem);
}

static void write_watch_request(const struct watch *watch, struct buffer *body)
{
    /* It begins with a revision that the store has already: up to 3.4.33 and 3.5.15 a watch silently misses a deletion
     * at its first revision if that is also the last compacted one (etcd-io/etcd#18089). */
    buffer_printf(body, "{\"create_request\":{\"fragment\":true,\"start_revision\":\"%" PRId64 "\",",
                  first_watched_revision(watch->etcd));
    const char *first = watch->is_of_all_keys ? "" : ETCD_PREFIX, *end = watch->is_of_all_keys ? "" : ETCD_PREFIX_END;
    /* From NUL to NUL are all keys. */
    etcd_add_bytes(body, "\"key\":", first, *first ? strlen(first) : 1, ",");
    etcd_add_bytes(body, "\"range_end\":", end, *end ? strlen(end) : 1, "}}");
}

static int watch_keys(struct etcd *etcd, const struct etcd_present *present, struct problem *problem)
{
    struct watch watch = { .etcd = etcd,
                           .present = *present,
                           .is_of_all_keys = present->is_headless,
                           .reached = follower_reached(&etcd->follower),
                           .head_revision = etcd->head_revision };
    watch.batch_revision = watch.reached.revision;
    /* A restore may have taken back revisions of other keys only, which are used again. */
    int64_t needed = etcd_needed_revision(present);
    if (present->revision < etcd->watch_revision || (watch.reached.revision < needed && needed <= etcd->watch_revision))
        etcd->watch_revision = watch.reached.revision;
    if (check_not_compacted(etcd, problem))
        return problem->status;

    AUTO_BUFFER struct buffer body = { 0 };
    write_watch_request(&watch, &body);
    AUTO_CALL struct call call = { "/v3/watch", &body, .deadline_ms = clock_monotonic_ms() + ETCD_TIMEOUT_MS,
                                   .reply_bytes_max = ETCD_REPLY_BYTES_MAX, .is_repeatable = true };
    int status = client_begin_stream(etcd->follower.client, &call, problem);
    if (!status && call.reply.status != 200)
        status = take_message(&watch, call.reply.body.data, call.reply.body.length, problem);
    if (!status)
        status = read_messages(&watch, &call, problem);
    batch_clear(&watch.batch);
    return status;
}

static int load_or_watch(struct etcd *etcd, struct problem *problem)
{
    struct follower *follower = &etcd->follower;
    struct etcd_present present;
    int status = etcd_ask_present(etcd, clock_monotonic_ms() + ETCD_TIMEOUT_MS, &present, problem);
    if (status || (status = follower_check_copy(follower, problem)))
        return status;
    etcd_measure(etcd, &(struct problem){ 0 });
    if (*follower_reached(follower).history)
        return watch_keys(etcd, &present, problem);
    struct checkpoint kept = store_checkpoint(follower->log.store);
    if (follower->keeps_notes && etcd_check_past(etcd, &kept, etcd->head_revision, &present, problem))
        return problem->status;
    follower_is_in_touch(follower, etcd_needed_revision(&present));
    return load_all(etcd, &present, problem);
}

int etcd_follow(struct follower *follower, struct problem *problem)
{
    struct etcd *etcd = (struct etcd *)follower;
    int status = load_or_watch(etcd, problem);
    if (status != 410 || !strcmp(problem->code, LOG_FORGOTTEN))
        return status;
    /* Other writes may take etcd's revision beyond the store's again. */
    if (!strcmp(problem->code, ETCD_GONE_BACK))
        store_set_forked(follower->log.store, true);
    return etcd_ask_order(etcd, problem);
}
