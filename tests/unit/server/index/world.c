/* world.c - seeded changes and their judge, see world.h */
#include "tests/unit/server/index/world.h"

#include <pthread.h>
#include <stdio.h>

#include "common/base/cleanup.h"
#include "common/base/fs.h"

#define DIMENSIONS 8
#define WORDS 12
#define OWN_WORD "%zuq%zuq%zu"
#define MINUTE_US ((int64_t)60 * 1000 * 1000)

struct record {
    int64_t revision; /* 0: there is no such note */
    uint32_t position;
    char id[8], text[96], place[64];
    unsigned words; /* a bit for each */
    int longitude;
    int64_t time_us; /* 0: it has none */
    struct tag tag;
    enum { NO_VECTOR, OWN_VECTOR, EMBEDDING } source;
    float vector[DIMENSIONS];
};

struct world world;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER; /* for these two */
static struct record records[WORLD_NOTES];
static int64_t revision;
static glob_t files;

void open_store(void)
{
    struct problem problem;
    ck_assert_msg(!store_open(world.directory, STORE_REPLICA, &world.store, &problem), "%s", problem.message);
}

void open_search(void)
{
    struct problem problem;
    ck_assert_msg(!search_open_with(world.store, &world.settings, &world.search, &problem), "%s", problem.message);
}

void close_search(void)
{
    search_close(STEAL(world.search));
}

void close_all(void)
{
    close_search();
    store_close(STEAL(world.store));
}

void world_begin(void)
{
    world = (struct world){ .settings = { .batch_notes = 24,
                                          .segment_notes = 300,
                                          .light_bytes = 8192,
                                          .quiet_ms = 2,
                                          .forget_us = 1000000000,
                                          .files_max = SIZE_MAX } };
    ck_assert_int_gt(asprintf(&world.directory, "%s/index.XXXXXX", getenv("TMPDIR") ?: "/tmp"), 0);
    ck_assert_ptr_nonnull(mkdtemp(world.directory));
    memset(records, 0, sizeof records);
    revision = 0;
    open_store();
}

void world_end(void)
{
    close_all();
    fs_remove_tree(world.directory, NULL);
    free(world.directory);
}

/* ---- Changing ---- */

static struct note note_of(const struct record *record)
{
    return (struct note){
        .space = "s",
        .id = record->id,
        .text = record->text,
        .place = record->place,
        .time = record->time_us ? "1970-01-01T00:00:00Z" : NULL,
        .period = { .begins_us = record->time_us, .ends_us = record->time_us },
        .tags = &record->tag,
        .tag_count = 1,
        .vector = record->source ? record->vector : NULL,
        .dimensions = record->source ? DIMENSIONS : 0,
        .model = "m",
        .revision = record->revision,
        .position = record->position,
        .created_us = record->revision,
        .updated_us = 2 * record->revision,
    };
}

static void invent_vector(uint64_t *seed, float *vector)
{
    for (size_t i = 0; i < DIMENSIONS; i++)
        vector[i] = random_float(seed);
}

/* Each of these changes a record, and returns whether there is a change for the store. */

static bool write_one(struct record *record, struct change *change)
{
    size_t id = (size_t)(record - records);
    *record = (struct record){ .revision = revision, .position = (uint32_t)id, .tag.name = "kind" };
    record->tag.value = random_below(&world.seed, 4) ? "a" : "b";
    record->longitude = (int)random_below(&world.seed, 100);
    record->time_us = random_below(&world.seed, 200) ? revision * MINUTE_US : 0;
    record->source = random_below(&world.seed, 3) ? NO_VECTOR : OWN_VECTOR;
    invent_vector(&world.seed, record->vector);
    snprintf(record->id, sizeof record->id, "%u", (uint16_t)id);
    snprintf(record->place, sizeof record->place, "{\"type\":\"Point\",\"coordinates\":[%d,0]}", record->longitude);
    int at = snprintf(record->text, sizeof record->text, OWN_WORD, id, id, id);
    for (size_t count = random_below(&world.seed, 6); count--;) {
        size_t word = random_below(&world.seed, WORDS);
        record->words |= 1u << word;
        at += snprintf(record->text + at, sizeof record->text - (size_t)at, " w%zu", word);
    }
    change->note = note_of(record);
    return true;
}

static bool delete_one(struct record *record, struct change *change)
{
    *change = (struct change){ .note = { .space = "s", .id = record->id, .revision = revision }, .is_deletion = true };
    bool existed = record->revision;
    record->revision = 0;
    return existed;
}

/* The model may refuse the text, and a replica may be told to drop an embedding. */
static bool embed_one(struct record *record, struct change *change)
{
    if (!record->revision || record->source == OWN_VECTOR)
        return false;
    size_t lot = random_below(&world.seed, 8);
    record->source = lot < 2 ? NO_VECTOR : EMBEDDING;
    invent_vector(&world.seed, record->vector);
    *change =
        (struct change){ note_of(record), .is_deletion = !lot, .is_embedding = true, .expected = record->revision };
    change->note.revision = revision;
    return true;
}

static bool copy_one(struct record *record, struct change *change)
{
    if (record->source == EMBEDDING)
        record->source = NO_VECTOR;
    change->note = note_of(record);
    return record->revision;
}

static void transact(size_t first, size_t count, bool (*change_one)(struct record *, struct change *))
{
    AUTO_FREE struct change *changes = calloc(count + 1, sizeof *changes);
    size_t made = 0;
    struct problem problem;
    pthread_mutex_lock(&lock);
    revision++;
    for (size_t i = 0; i < count; i++)
        made += change_one(&records[(first + i) % WORLD_NOTES], &changes[made]);
    changes[made++] = (struct change){ .note = { .space = "other", .id = "0", .text = "w0", .revision = revision } };
    int status = store_apply(world.store, changes, made, &(struct checkpoint){ "test", revision }, &problem);
    pthread_mutex_unlock(&lock);
    ck_assert_msg(!status, "%s", problem.message);
}

void write_notes(size_t first, size_t count)
{
    transact(first, count, write_one);
}

void delete_notes(size_t first, size_t count)
{
    transact(first, count, delete_one);
}

void embed_notes(size_t first, size_t count)
{
    transact(first, count, embed_one);
}

void copy_notes(size_t first, size_t count)
{
    transact(first, count, copy_one);
}

void write_elsewhere(const char *space, size_t count)
{
    AUTO_FREE struct change *changes = calloc(count, sizeof *changes);
    AUTO_FREE char(*ids)[12] = calloc(count, sizeof *ids);
    revision++;
    for (uint32_t i = 0; i < count; i++) {
        snprintf(ids[i], sizeof ids[i], "%u", i);
        changes[i].note =
            (struct note){ .space = space, .id = ids[i], .text = "w0", .revision = revision, .position = i };
    }
    struct problem problem;
    int status = store_apply(world.store, changes, count, &(struct checkpoint){ "test", revision }, &problem);
    ck_assert_msg(!status, "%s", problem.message);
}

void reset_notes(void)
{
    struct problem problem;
    ck_assert_int_eq(store_reset(world.store, &problem), 0);
    memset(records, 0, sizeof records);
    revision = 0;
}

void change_notes(void)
{
    static void (*const kinds[])(size_t, size_t) = { write_notes, write_notes, embed_notes, embed_notes, delete_notes };
    size_t first = random_below(&world.seed, WORLD_NOTES), most = random_below(&world.seed, 4) ? 6 : 120;
    size_t count = 1 + random_below(&world.seed, most);
    kinds[random_below(&world.seed, ARRAY_COUNT(kinds))](first, count);
}

/* ---- Judging ---- */

struct answer {
    size_t count;
    struct found {
        size_t id;
        double score;
    } hits[WORLD_NOTES];
};

static int keep_hit(const struct hit *hit, void *context, struct problem *problem)
{
    struct answer *answer = context;
    answer->hits[answer->count++] = (struct found){ strtoul(hit->note.id, NULL, 10), hit->score };
    return 0;
}

/* Returns the revision that was searched. */
static int64_t ask(struct query query, struct answer *answer)
{
    struct search_outcome outcome;
    struct problem problem;
    query.filter.space = "s";
    query.model = "m";
    query.dimensions = DIMENSIONS;
    answer->count = 0;
    ck_assert_msg(!search_run(world.search, &query, keep_hit, answer, &outcome, &problem), "%s", problem.message);
    return outcome.revision;
}

static bool is_within(const struct period *period, int64_t instant_us)
{
    return !period || (instant_us && instant_us >= period->begins_us && instant_us <= period->ends_us);
}

static bool is_wanted(const struct record *record, const struct query *query)
{
    const struct filter *filter = &query->filter;
    return record->revision && (!query->vector || record->source) &&
           (!query->text || record->words >> strtoul(query->text + 1, NULL, 10) & 1) &&
           (!filter->tag_count || !strcmp(record->tag.value, filter->tags->value)) &&
           (!filter->box || (record->longitude >= filter->box->west && record->longitude <= filter->box->east)) &&
           is_within(filter->period, record->time_us) && is_within(filter->created, record->revision) &&
           is_within(filter->updated, 2 * record->revision);
}

static int compare_hits(const void *left, const void *right)
{
    const struct found *a = left, *b = right;
    if (a->score < b->score || a->score > b->score)
        return a->score < b->score ? 1 : -1;
    return (int)(records[b->id].revision - records[a->id].revision) ?: (int)b->id - (int)a->id;
}

/* Of a text it knows only which notes are hits. */
static bool is_right(const struct query *query, struct answer *answer)
{
    struct answer wanted = { 0 };
    for (size_t id = 0; id < WORLD_NOTES; id++)
        if (is_wanted(&records[id], query))
            wanted.hits[wanted.count++] =
                (struct found){ id, query->vector ? true_cosine(query->vector, records[id].vector, DIMENSIONS) : 0 };
    qsort(wanted.hits, wanted.count, sizeof *wanted.hits, compare_hits);
    if (query->text) {
        for (size_t i = 0; i < answer->count; i++)
            answer->hits[i].score = 0;
        qsort(answer->hits, answer->count, sizeof *answer->hits, compare_hits);
    }
    if (wanted.count > query->limit)
        wanted.count = query->limit;
    bool is_same = answer->count == wanted.count;
    for (size_t i = 0; is_same && i < wanted.count; i++)
        is_same = answer->hits[i].id == wanted.hits[i].id;
    return is_same;
}

static void judge_query(struct query query)
{
    struct answer answer;
    pthread_mutex_lock(&lock);
    int64_t acknowledged = revision;
    pthread_mutex_unlock(&lock);
    int64_t searched = ask(query, &answer);
    pthread_mutex_lock(&lock);
    bool is_sound = searched >= acknowledged && (searched < revision || is_right(&query, &answer));
    pthread_mutex_unlock(&lock);
    ck_assert_msg(is_sound, "wrong hits at revision %d by %s", (int)searched, query.vector ? "vector" : query.text ?: "order");
}

static void judge_duplicate(const struct record *record)
{
    AUTO_ARENA struct arena arena = { 0 };
    struct problem problem;
    pthread_mutex_lock(&lock);
    struct note note = note_of(record), first;
    bool is_sound = !*record->id || (!search_duplicate(world.search, &note, &arena, &first, &problem) &&
                                     !strcmp(first.id ?: "", record->revision ? record->id : ""));
    pthread_mutex_unlock(&lock);
    ck_assert(is_sound);
}

void judge(uint64_t seed)
{
    char word[8];
    float vector[DIMENSIONS];
    snprintf(word, sizeof word, "w%u", (uint8_t)random_below(&seed, WORDS));
    invent_vector(&seed, vector);
    int64_t last = store_checkpoint(world.store).revision, from = (int64_t)random_below(&seed, (size_t)last + 1);
    const struct period written = { .begins_us = from, .ends_us = from + last / 2 };
    const struct period period = { .begins_us = from * MINUTE_US, .ends_us = written.ends_us * MINUTE_US };
    const struct tag tag = { .name = "kind", .value = "b" };
    const struct box box = { 20, -1, 60, 1 };
    const struct filter filters[] = { { .tags = &tag, .tag_count = 1 },
                                      { .box = &box },
                                      { .period = &period },
                                      { .created = &written },
                                      { .updated = &written, .box = &box } };
    struct filter filter = filters[random_below(&seed, ARRAY_COUNT(filters))];
    judge_query((struct query){ .limit = WORLD_NOTES });
    judge_query((struct query){ .text = word, .limit = WORLD_NOTES });
    judge_query((struct query){ .vector = vector, .limit = 20 });
    judge_query((struct query){ filter, .limit = WORLD_NOTES });
    judge_query((struct query){ filter, .vector = vector, .limit = WORLD_NOTES });
    judge_duplicate(&records[random_below(&seed, WORLD_NOTES)]);
}

uint64_t digest_answers(void)
{
    const float vector[DIMENSIONS] = { 1, -2, 3 };
    const struct tag tag = { .name = "kind", .value = "a" };
    uint64_t digest = 0;
    for (size_t kind = 0; kind < 4; kind++) {
        struct answer answer;
        ask((struct query){ { .tags = &tag, .tag_count = kind % 2 }, "w1 w5 b", kind / 2 ? vector : NULL, .limit = 50 },
            &answer);
        for (size_t i = 0; i < answer.count; i++) {
            uint64_t bits;
            memcpy(&bits, &answer.hits[i].score, sizeof bits);
            digest = random_bits(&(uint64_t){ digest ^ bits }) + answer.hits[i].id;
        }
    }
    return digest;
}

/* ---- Files ---- */

void await_settling(void)
{
    AWAIT(!search_pending(world.search));
}

const glob_t *list_files(void)
{
    char pattern[PATH_MAX];
    snprintf(pattern, sizeof pattern, "%s/index/*", world.directory);
    globfree(&files);
    glob(pattern, 0, NULL, &files);
    return &files;
}

bool files_have_note(size_t id)
{
    char word[64];
    snprintf(word, sizeof word, OWN_WORD, id, id, id);
    list_files();
    for (size_t i = 0, length; i < files.gl_pathc; i++) {
        AUTO_FREE char *bytes = fs_read(AT_FDCWD, files.gl_pathv[i], SIZE_MAX / 2, &length);
        if (bytes && memmem(bytes, length, word, strlen(word)))
            return true;
    }
    return false;
}
