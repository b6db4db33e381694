/* test_searching.c - searches that don't end leave readers, threads and slots to the others */
#include <semaphore.h>

#include "server/api/api.h"
#include "tests/unit/server/store/fixture.h"

#define CLIENTS_MAX 160
#define FOR_EVER_MS (1000 * TIMEOUT_S)

static struct api api;
static struct search_queue queue, builds;

/* Its search stalls at the first hit, with its reader, until it is released. */
static struct client {
    pthread_t thread;
    struct request request;
    sem_t released;
    _Atomic bool has_hit;
    int status;
} clients[CLIENTS_MAX];
static int client_count;

static void write_in(const char *space)
{
    struct change change = writing("note", "hail");
    change.note.space = space;
    OK(change_one(api.store, change));
}

static void open_api(int64_t burst_ms)
{
    search_queue_init(&queue, SEARCHES_RUNNING_MAX, burst_ms);
    search_queue_init(&builds, SEARCHES_BUILDING_MAX, burst_ms);
    client_count = 0;
    api = (struct api){ .store = open_store("store", STORE_PRIMARY), .searches = &queue, .builds = &builds };
    OK(search_open(api.store, &api.search, &problem));
    OK(log_open_own(api.store, &api.log, &problem));
    for (char space[] = "a"; *space <= 'f'; ++*space)
        write_in(space);
}

static int stall(const struct hit *hit, void *context, struct problem *unused)
{
    struct client *client = context;
    client->has_hit = true;
    return sem_wait(&client->released);
}

static void *search(void *context)
{
    struct client *client = context;
    struct query query = { .text = "hail", .model = "", .limit = 1 };
    client->status = api_search(&client->request, query, stall, client, &(struct searched){ 0 });
    return NULL;
}

static int count_arrived(struct search_queue *in)
{
    struct queue_figures figures = search_queue_figures(in);
    return figures.running + figures.waiting + (int)figures.refused;
}

/* One after the other. Returns the first. */
static struct client *send_searches(const char *space, int count)
{
    for (int i = 0; i < count; i++) {
        struct client *client = &clients[client_count++];
        *client = (struct client){ .request = { .context = &api, .space = space } };
        ck_assert(!sem_init(&client->released, 0, 0) && !pthread_create(&client->thread, NULL, search, client));
        while (count_arrived(&queue) + count_arrived(&builds) < client_count)
            usleep(100);
    }
    return &clients[client_count - count];
}

static void await_hits(const struct client *first, int count)
{
    for (int i = 0; i < count; i++)
        while (!first[i].has_hit)
            usleep(100);
}

static void expect_queue(int running, int waiting)
{
    ck_assert_int_eq(search_queue_figures(&queue).running, running);
    ck_assert_int_eq(search_queue_figures(&queue).waiting, waiting);
}

/* Returns how many were refused. */
static int finish(void)
{
    int refused = 0;
    for (int i = 0; i < client_count; i++)
        sem_post(&clients[i].released);
    for (int i = 0; i < client_count; i++) {
        pthread_join(clients[i].thread, NULL);
        ck_assert_int_eq(clients[i].status, clients[i].has_hit ? 0 : 503);
        refused += !clients[i].has_hit;
        arena_clear(&clients[i].request.arena);
    }
    expect_queue(0, 0);
    log_close(api.log);
    search_close(api.search);
    store_close(api.store);
    return refused;
}

START_TEST(one_space_takes_half_and_is_refused_beyond_that)
{
    open_api(_i * 20); /* at once, and after a while */
    await_hits(send_searches("a", 100), 8);
    while (search_queue_figures(&queue).waiting > 48)
        usleep(100);
    expect_queue(8, 48);
    await_hits(send_searches("b", 5), 4);
    expect_queue(12, 49);
    ck_assert_int_eq(finish(), 44);
}

START_TEST(a_burst_is_not_refused)
{
    open_api(FOR_EVER_MS);
    send_searches("a", CLIENTS_MAX);
    expect_queue(8, CLIENTS_MAX - 8);
    ck_assert_int_eq(finish(), 0);
}

static void take_all_slots(void)
{
    await_hits(send_searches("a", READERS_MAX), 8);
    await_hits(send_searches("b", 8), 4);
    await_hits(send_searches("c", 8), 2);
    await_hits(send_searches("d", 8), 1);
    await_hits(send_searches("e", 8), 1);
    expect_queue(SEARCHES_RUNNING_MAX, client_count - SEARCHES_RUNNING_MAX);
}

START_TEST(notes_are_written_and_read_while_all_slots_are_taken)
{
    AUTO_BUFFER struct buffer lines = { 0 };
    open_api(0);
    take_all_slots();
    write_in("f");
    OK(store_get(api.store, "f", "note", describe_note, &lines, &problem));
    ck_assert_str_eq(text_of(&lines), "7.0 f/note 'hail'\n");
    ck_assert_int_eq(finish(), 0);
}

START_TEST(a_free_slot_goes_to_the_space_that_has_none)
{
    open_api(0);
    take_all_slots();
    struct client *last = send_searches("f", 1);
    sem_post(&clients[0].released);
    await_hits(last, 1);
    ck_assert_int_eq(finish(), 0);
}

static _Atomic bool holds_builds;

static int hold_build(unsigned event, void *context, void *statement, void *unused)
{
    while (holds_builds && strstr(sqlite3_sql(statement), "SELECT number, id FROM note"))
        usleep(1000);
    return 0;
}

static void trace_readers(void)
{
    struct reader *readers[READERS_MAX];
    for (size_t i = 0; i < READERS_MAX; i++) {
        OK(reader_borrow(api.store, &readers[i], &problem));
        sqlite3_trace_v2(readers[i]->database.sqlite, SQLITE_TRACE_STMT, hold_build, NULL);
    }
    for (size_t i = 0; i < READERS_MAX; i++)
        reader_return(&readers[i]);
}

START_TEST(searches_that_wait_for_an_index_take_no_slot_of_the_others)
{
    static const char *const large[] = { "a", "b", "c", "d", "e" };
    struct index_settings settings = index_defaults;
    settings.batch_notes = 2;
    open_api(0);
    search_close(api.search);
    trace_readers();
    OK(search_open_with(api.store, &settings, &api.search, &problem));
    AUTO_ARENA struct arena arena = { 0 };
    struct note ready = { .space = "f", .text = "rain" }, first;
    OK(search_duplicate(api.search, &ready, &arena, &first, &problem)); /* builds its index */
    holds_builds = true;
    for (size_t i = 0; i < ARRAY_COUNT(large); i++) {
        write_in(large[i]);
        send_searches(large[i], 8);
    }
    expect_queue(0, 0);
    await_hits(send_searches("f", 8), 8);
    holds_builds = false;
    ck_assert_int_eq(finish(), 0);
}

int main(void)
{
    TCase *tests = new_case();
    tcase_add_loop_test(tests, one_space_takes_half_and_is_refused_beyond_that, 0, 2);
    tcase_add_test(tests, a_burst_is_not_refused);
    tcase_add_test(tests, notes_are_written_and_read_while_all_slots_are_taken);
    tcase_add_test(tests, a_free_slot_goes_to_the_space_that_has_none);
    tcase_add_test(tests, searches_that_wait_for_an_index_take_no_slot_of_the_others);
    return run_case("searching", tests);
}
