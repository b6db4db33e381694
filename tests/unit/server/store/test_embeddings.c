/* test_embeddings.c - embeddings belong to one version of a note, reach replicas, and the sweep finds what lacks one */
#include "tests/unit/server/store/fixture.h"

#define IDS 40
#define MANY_NOTES 9000

static const float vector[] = { 1, 2 };

static struct change embedding(const char *id, int64_t revision, const char *model, bool has_vector)
{
    return (struct change){ { .space = DEFAULT_SPACE,
                              .id = id,
                              .model = model,
                              .vector = has_vector ? vector : NULL,
                              .dimensions = has_vector ? 2 : 0 },
                            .is_embedding = true,
                            .expected = revision };
}

static void expect_figures(struct store *store, const char *model, int64_t waiting, int64_t refused)
{
    struct embedding_figures figures;
    OK(store_embedding_figures(store, model, &figures, &problem));
    ck_assert_int_eq(figures.waiting, waiting);
    ck_assert_int_eq(figures.refused, refused);
}

static int64_t count_vectors(struct store *store)
{
    AUTO_READER struct reader *reader = NULL;
    OK(reader_borrow(store, &reader, &problem));
    return database_run(&reader->database, "SELECT count(*) FROM vector", "");
}

START_TEST(a_note_stays_as_it_was_written)
{
    struct store *store = open_store("store", STORE_PRIMARY);
    struct change own = writing("own", "text");
    own.note.vector = (float[]){ 7 };
    own.note.dimensions = 1;
    OK(change_one(store, writing("a", "text")));
    OK(change_one(store, own));
    OK(change_one(store, embedding("a", 1, "m", true)));
    OK(change_one(store, embedding("own", 2, "m", true)));
    expect_changes(store, &(struct checkpoint){ 0 }, "1.0 default/a 'text'\n2.0 default/own 'text' 7\n");
    ck_assert_int_eq(count_vectors(store), 2);

    struct change conditional = deleting("a");
    conditional.expected = 1;
    OK(change_one(store, conditional));
    ck_assert_int_eq(count_vectors(store), 1);
    store_close(store);
}

/* What the test knows of a note. */
struct record {
    char id[8];
    int64_t revision; /* 0: there is none */
    bool is_embeddable, is_refused;
    const char *model; /* of its embedding */
};

static void change_randomly(struct store *store, struct record *record, uint64_t *seed)
{
    uint32_t kind = random_below(seed, 12);
    struct change change = writing(record->id, kind == 1 ? "" : "text");
    if (kind == 0 && record->revision)
        change = deleting(record->id);
    if (kind == 2)
        change.note = (struct note){ DEFAULT_SPACE, record->id, "text", .vector = vector, .dimensions = 2 };
    if (kind > 4)
        change = embedding(record->id, kind == 5 ? record->revision + 1 : record->revision ?: 1, kind % 3 ? "m" : "n", kind != 7);
    int64_t revision;
    OK(store_change(store, &change, 1, &revision, &problem));
    if (!change.is_embedding) {
        record->revision = change.is_deletion ? 0 : revision;
        record->is_embeddable = !change.is_deletion && *change.note.text && !change.note.vector;
        record->model = NULL;
        return;
    }
    ck_assert(change.existed == (record->is_embeddable && change.expected == record->revision));
    if (change.existed) {
        record->model = change.note.model;
        record->is_refused = !change.note.vector;
    }
}

static void expect_records(struct store *store, const struct record *records)
{
    int64_t waiting = 0, refused = 0;
    for (size_t i = 0; i < IDS; i++) {
        bool has_it = records[i].model && !strcmp(records[i].model, "m");
        waiting += records[i].is_embeddable && !has_it;
        refused += has_it && records[i].is_refused;
    }
    expect_figures(store, "m", waiting, refused);
    AUTO_ARENA struct arena arena = { 0 };
    struct note notes[IDS];
    struct sweep sweep = { .notes = notes, .limit = IDS };
    OK(store_sweep(store, "m", &sweep, &arena, &problem));
    ck_assert_int_eq((int64_t)sweep.count, waiting);
    for (size_t i = 0; i < sweep.count; i++) {
        const struct record *record = &records[atoi(notes[i].id)];
        ck_assert(record->is_embeddable && (!record->model || strcmp(record->model, "m")));
    }
}

static int apply_one(const struct change *change, void *replica, struct problem *failure)
{
    struct change copy = *change;
    return store_apply(replica, &copy, 1, &(struct checkpoint){ "test", change->note.revision }, failure);
}

START_TEST(a_primary_and_its_replica_know_what_lacks_one)
{
    struct store *primary = open_store("primary", STORE_PRIMARY), *replica = open_store("replica", STORE_REPLICA);
    struct record records[IDS] = { 0 };
    struct checkpoint reached = { 0 };
    uint64_t seed = 7;
    for (int i = 0; i < IDS; i++)
        snprintf(records[i].id, sizeof records[i].id, "%d", i);
    for (int round = 0; round < 12; round++) {
        for (int i = 0; i < IDS; i++)
            change_randomly(primary, &records[random_below(&seed, IDS)], &seed);
        do
            OK(store_changes_and_embeddings(primary, NULL, &reached, 5, apply_one, replica, &reached, &problem));
        while (checkpoint_is_partial(&reached));
        expect_records(primary, records);
        expect_records(replica, records);
        ck_assert_int_eq(count_vectors(replica), count_vectors(primary));
    }
    OK(store_reset(replica, &problem));
    expect_figures(replica, "m", 0, 0);
    store_close(replica);
    store_close(primary);
}

/* Returns how many calls it has taken. */
static int sweep_to(struct store *store, struct sweep *sweep, const char *id)
{
    for (int calls = 1; calls < 10; calls++) {
        AUTO_ARENA struct arena arena = { 0 };
        OK(store_sweep(store, "m", sweep, &arena, &problem));
        if (sweep->count) {
            ck_assert_str_eq(sweep->notes->id, id);
            return calls;
        }
    }
    return 0;
}

START_TEST(a_sweep_goes_on_where_it_was_and_comes_round)
{
    static struct change changes[MANY_NOTES];
    static char ids[MANY_NOTES][8];
    struct store *store = open_store("store", STORE_REPLICA);
    for (int i = 0; i < MANY_NOTES; i++) {
        snprintf(ids[i], sizeof ids[i], "%d", i);
        changes[i] = writing(ids[i], i == MANY_NOTES - 1 ? "text" : "");
        changes[i].note.revision = i + 1;
    }
    OK(store_apply(store, changes, MANY_NOTES, &(struct checkpoint){ "test", MANY_NOTES }, &problem));
    struct sweep sweep = { .notes = &(struct note){ 0 }, .limit = 1 };
    ck_assert_int_eq(sweep_to(store, &sweep, "8999"), 3);
    ck_assert_int_eq(sweep_to(store, &sweep, "8999"), 1);
    sweep.behind.revision = 2 * MANY_NOTES;
    ck_assert_int_eq(sweep_to(store, &sweep, "8999"), 4);
    store_close(store);
}

int main(void)
{
    TCase *tests = new_case();
    tcase_add_test(tests, a_note_stays_as_it_was_written);
    tcase_add_test(tests, a_primary_and_its_replica_know_what_lacks_one);
    tcase_add_test(tests, a_sweep_goes_on_where_it_was_and_comes_round);
    return run_case("embeddings", tests);
}
