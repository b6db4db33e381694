/*
 * test_replica.c - operations/shared: machines that share deployments through a directory
 *
 * The linker puts this file between the library and its clocks and place, so that time passes at once.
 */
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include <memories/state.h>

#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "core/store/database.h"
#include "core/store/replica.h"
#include "operations/backup/backup_secrets.h"
#include "operations/data/data_check.h"
#include "operations/record/find.h"
#include "operations/session/cancel.h"
#include "operations/session/lease.h"
#include "operations/session/lease_renewer.h"
#include "operations/shared/replica.h"
#include "operations/shared/shared.h"
#include "tests/unit/support/api_fixture.h"
#include "tests/unit/support/cheap_scrypt.h"

#define ID "fake-fake-1"
#define LEASE_MS 60000
#define DAY_MS 86400000
#define THREADS 8
#define BUNDLE "bundle:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"

#define ok(call)                                                                                    \
    do {                                                                                            \
        int code_ = (call);                                                                         \
        ck_assert_msg(!code_, "%s: %d, %s", #call, code_, error ? memories_error_text(error) : ""); \
    } while (0)

static memories_error *error;
static memories_context *ann, *bob;
static char *keys; /* of the state that each test gets a copy of, because a passphrase takes long */
static struct place_request catalog = { .verb = PLACE_GET };
static struct buffer warnings;

/* ---- Clocks and place ---- */

static _Atomic int64_t passed_ms, skew_ms;
static atomic_int round_trips;
static atomic_int requests_sent, listings_sent, lock_tests_sent;
static bool is_away, loses_answers, ignores_conditions, refuses_snapshots;
static int refusal, refusal_of_writes; /* the code of the error that requests get; or 0 */
static void (*before_create)(void);    /* once */

int64_t real_now_ms(void) __asm__("__real_clock_now_ms");
int64_t test_now_ms(void) __asm__("__wrap_clock_now_ms");
int64_t real_boot_ms(void) __asm__("__real_clock_boot_ms");
int64_t test_boot_ms(void) __asm__("__wrap_clock_boot_ms");
typeof(place_send) real_send __asm__("__real_place_send");
typeof(place_send) test_send __asm__("__wrap_place_send");

int64_t test_now_ms(void)
{
    return real_now_ms() + passed_ms + skew_ms;
}

int64_t test_boot_ms(void)
{
    return real_boot_ms() + passed_ms;
}

int test_send(struct place *place, struct place_request *requests, size_t count, struct place_limits limits,
              memories_error **problem)
{
    bool creates = count && requests->verb == PLACE_CREATE;
    round_trips += count > 0;
    if (creates && before_create)
        STEAL(before_create)();
    if (refusal || (creates && refusal_of_writes))
        return error_set(problem, refusal ? refusal : refusal_of_writes, "the place refuses");
    if (refuses_snapshots && count && strstr(requests[count - 1].name, ".snapshot"))
        return error_set(problem, MEMORIES_DENIED, "the place takes no snapshots");
    int failed = is_away ? 0 : real_send(place, requests, count, limits, problem);
    for (size_t i = 0; i < count; i++) {
        requests[i].now_ms = (real_now_ms() + passed_ms) / 1000 * 1000;
        if (ignores_conditions && requests[i].outcome == PLACE_EXISTS)
            requests[i].outcome = PLACE_DONE;
        requests_sent++;
        listings_sent += requests[i].verb == PLACE_LIST;
        lock_tests_sent += text_equals(requests[i].name, "probe/lock");
    }
    return is_away || (creates && loses_answers) ? error_set(problem, MEMORIES_TRANSIENT, "no answer") : failed;
}

/* ---- Machines ---- */

static void note_warning(const struct memories_event *event, void *user_data)
{
    if (event->kind == MEMORIES_EVENT_WARNING)
        buffer_printf(user_data, "%s\n", event->text);
}

static memories_context *machine(const char *name)
{
    AUTO_FREE char *directory = text_format("%s/%s", api_state_dir, name);
    AUTO_FREE char *address = text_format("%s/place", api_state_dir);
    const struct memories_context_options options = { .size = sizeof options,
                                                      .state_dir = directory,
                                                      .plugin_path = api_plugin_path(),
                                                      .on_event = note_warning,
                                                      .user_data = &warnings };
    memories_context *made = memories_context_new(&options, NULL);
    struct state *state = state_open(made, address, NULL, &error);
    ok(!state || state_join(made, address, &error));
    AUTO_FREE char *path = text_format("%s/keys", state->directory);
    if (!state->saved)
        ok(directory_make(state->directory, 0700, &error) || file_write(path, keys, strlen(keys), 0600, false, &error));
    state_close(state);
    return made;
}

static void make_keys(void)
{
    api_set_up();
    AUTO_FREE char *address = text_format("%s/place", api_state_dir);
    struct state *state = state_open(context, address, "a passphrase for tests", &error);
    struct place_request list = { .verb = PLACE_LIST, .name = "" };
    ok(team_create(state->team, state_limits(state), &error));
    ok(place_send(state->place, &list, 1, state_limits(state), &error));
    catalog.name = strdup(list.objects->name);
    ok(place_send(state->place, &catalog, 1, state_limits(state), &error));
    keys = team_save(state->team);
    place_requests_clear(&list, 1);
    state_close(state);
    api_tear_down();
}

static void set_up(void)
{
    struct state *state;
    struct place_request copy = {
        .verb = PLACE_CREATE, .name = catalog.name, .content = catalog.found, .content_bytes = catalog.found_bytes
    };
    is_away = loses_answers = ignores_conditions = refuses_snapshots = false;
    passed_ms = skew_ms = refusal = refusal_of_writes = 0;
    round_trips = requests_sent = listings_sent = lock_tests_sent = 0;
    api_set_up();
    ann = machine("ann");
    bob = machine("bob");
    ok(state_of(ann, &state, &error) || place_send(state->place, &copy, 1, state_limits(state), &error));
}

static void tear_down(void)
{
    memories_context_free(ann);
    memories_context_free(bob);
    buffer_clear(&warnings);
    api_tear_down();
}

/* The last call has failed so. */
static void failed_with(int code, const char *part)
{
    ck_assert_ptr_nonnull(error);
    AUTO_FREE char *text = memories_error_text(error);
    ck_assert_msg(memories_error_code(error) == code && strstr(text, part), "%d: %s", memories_error_code(error), text);
    memories_error_free(STEAL(error));
}

static int add(memories_context *who, const char *provider, const char *id, const char *name)
{
    AUTO_JSON json_object *record =
        json_tokener_parse("{'topology':'fake','status':'running','goal':'running','created_at_ms':5,"
                           "'updated_at_ms':5,'generation':1,'secrets':{'password':'hunter2'}}");
    json_set_string(record, "id", id);
    json_set_string(record, "name", name);
    json_set_string(record, "provider", provider);
    context_begin(who);
    struct store *store = who->store;
    return shared_place_new(who, record, &store, &error) || store_deployment_adopt(store, record, NULL, NULL, &error);
}

static json_object *find(memories_context *who, const char *word)
{
    context_begin(who);
    return find_record(who, word, &error);
}

/* The store of ID, as a new call finds it. */
static struct store *look(memories_context *who)
{
    AUTO_JSON json_object *record = find(who, "shop");
    ok(!record);
    ck_assert_str_eq(json_get_string(record_secrets(record), "password"), "hunter2");
    return find_store(who, ID);
}

static struct lease *take(struct store *store)
{
    struct lease *taken = NULL;
    ok(store_lease_take(store, ID, LEASE_MS, &taken, &error));
    return taken;
}

static struct store *held;
static struct lease *lease;

static void ann_begins(void)
{
    ok(add(ann, "fake", ID, "shop"));
    lease = take(held = look(ann));
}

static int intend(const char *key, memories_error **problem)
{
    AUTO_JSON json_object *inputs = json_object_new_object();
    struct journal_entry entry = { .key = key, .type = "t", .operation = "create", .token = key, .inputs = inputs };
    return store_journal_intent(held, ID, lease->fence, &entry, 1, problem);
}

/* Takes the list over. wanted: this member of each element, with a space behind each. */
static void expect_list(json_object *list, const char *member, const char *wanted)
{
    AUTO_BUFFER struct buffer text = { 0 };
    ok(!list);
    for (size_t i = 0; i < json_count(list); i++)
        buffer_printf(&text, "%s ", json_get_string(json_at(list, i), member));
    json_object_put(list);
    ck_assert_str_eq(buffer_text(&text), wanted);
}

static void expect_resources(struct store *store, const char *wanted)
{
    expect_list(store_resource_list(store, ID, &error), "key", wanted);
}

static void expect_records(memories_context *who, const char *wanted)
{
    AUTO_FREE char *text = memories_records(who, &error);
    expect_list(text ? json_tokener_parse(text) : NULL, "id", wanted);
}

/* ---- Writing ---- */

START_TEST(outcomes_travel_with_the_next_intent_or_after_a_while)
{
    ann_begins();
    round_trips = 0;
    ok(intend("a", &error));
    ok(store_journal_outcome(held, ID, lease->fence, &(struct journal_outcome){ .key = "a", .state = "ready" }, 1,
                             &error));
    ok(intend("b", &error));
    ok(store_journal_outcome(held, ID, lease->fence, &(struct journal_outcome){ .key = "b", .state = "ready" }, 1,
                             &error));
    ck_assert_int_eq(round_trips, 2);
    expect_list(store_resource_list(look(bob), ID, &error), "state", "ready planned ");
    passed_ms += LEASE_MS / 10;
    ok(store_refresh(held, &error));
    expect_list(store_resource_list(look(bob), ID, &error), "state", "ready ready ");
    store_lease_release(held, lease);
}
END_TEST

START_TEST(notes_of_others_and_the_holders_changes_all_stay)
{
    AUTO_JSON json_object *hers = json_tokener_parse("{'x':'ann'}"), *his = json_tokener_parse("{'x':'bob','y':''}");
    ann_begins();
    for (char event[] = "a"; *event < 'e'; ++*event)
        ok(store_audit_add(held, ID, event, NULL, &error));
    ok(store_audit_add(look(bob), ID, "note", NULL, &error));
    ok(store_file_change(look(bob), ID, STORE_WITHOUT_LEASE, his, &error));
    ok(memories_interrupt(bob, "shop", &error));
    ok(store_file_change(held, ID, lease->fence, hers, &error));
    ck_assert(store_lease_is_interrupted(held, lease));
    struct store *both[] = { held, look(bob) };
    for (size_t i = 0; i < ARRAY_COUNT(both); i++) {
        AUTO_JSON json_object *files = store_file_list(both[i], ID, "", &error);
        ck_assert_str_eq(json_object_to_json_string_ext(files, 0), "{\"x\":\"ann\",\"y\":\"\"}");
        expect_list(store_audit_list(both[i], ID, STORE_ALL, &error), "event", "note a b c d ");
    }
    round_trips = 0;
    ok(store_file_change(held, ID, lease->fence, hers, &error));
    ck_assert_int_eq(round_trips, 0);
    store_lease_release(held, lease);
}
END_TEST

static void *intend_in_thread(void *argument)
{
    AUTO_FREE char *key = argument;
    memories_error *problem = NULL;
    intend(key, &problem);
    return problem;
}

static pthread_t threads[THREADS];

static void queue_up(void)
{
    for (size_t i = 0; i < THREADS; i++)
        ok(pthread_create(&threads[i], NULL, intend_in_thread, text_format("%zu", i)));
    while (store_replica(held)->arriving < THREADS)
        sched_yield();
}

START_TEST(threads_commit_as_a_group)
{
    ann_begins();
    round_trips = 0;
    before_create = queue_up;
    ok(intend("first", &error));
    for (size_t i = 0; i < THREADS; i++) {
        void *failed;
        ok(pthread_join(threads[i], &failed) || failed);
    }
    ck_assert_int_eq(round_trips, 2);
    AUTO_JSON json_object *resources = store_resource_list(look(bob), ID, &error);
    ck_assert_uint_eq(json_count(resources), 1 + THREADS);
    store_lease_release(held, lease);
}
END_TEST

/* ---- The lease ---- */

static void ann_takes(void)
{
    lease = take(held = look(ann));
}

START_TEST(of_two_at_once_one_names_the_other)
{
    struct lease *second;
    ok(add(ann, "fake", ID, "shop"));
    before_create = ann_takes;
    ck_assert_int_eq(store_lease_take(look(bob), ID, LEASE_MS, &second, &error), MEMORIES_BUSY);
    failed_with(MEMORIES_BUSY, "is being worked on by process");
    ok(intend("a", &error));
    store_lease_release(held, lease);
    store_lease_release(look(bob), take(look(bob)));
}
END_TEST

START_TEST(a_lease_goes_by_the_clock_of_the_place)
{
    struct lease *second;
    skew_ms = _i ? DAY_MS : -DAY_MS;
    ann_begins();
    skew_ms = -skew_ms;
    passed_ms += LEASE_MS / 3;
    ok(store_lease_renew(held, lease, LEASE_MS, &error));
    passed_ms += LEASE_MS / 2;
    ok(intend("a", &error));
    store_lease_take(look(bob), ID, LEASE_MS, &second, &error);
    failed_with(MEMORIES_BUSY, "is being worked on");
    AUTO_JSON json_object *doubts = store_doubt_list(look(bob), ID, &error);
    ck_assert_int_lt(llabs(store_now_ms(look(bob)) - json_get_int(json_at(doubts, 0), "at_ms", 0)), LEASE_MS);
    passed_ms += LEASE_MS * 2 / 3;
    store_lease_release(look(bob), take(look(bob)));
    store_lease_release(held, lease);
}
END_TEST

START_TEST(a_holder_stops_before_others_may_take_over)
{
    ann_begins();
    passed_ms += LEASE_MS * 3 / 4;
    round_trips = 0;
    store_refresh(held, &error);
    failed_with(MEMORIES_BUSY, "not renewed in time");
    ck_assert_int_eq(store_lease_renew(held, lease, LEASE_MS, NULL), MEMORIES_BUSY);
    ck_assert_int_eq(intend("a", NULL), MEMORIES_BUSY);
    store_lease_release(held, lease);
    ck_assert_int_eq(round_trips, 0);
}
END_TEST

static void bob_takes_over(void)
{
    passed_ms += 2 * LEASE_MS;
    store_lease_release(look(bob), take(look(bob)));
}

static void bob_takes_over_and_compacts(void)
{
    for (int i = 0; i < LOG_COMPACT_AFTER; i++)
        bob_takes_over();
    ck_assert_int_gt(store_replica(look(bob))->position.snapshot, LOG_COMPACT_AFTER);
}

/* As in a virtual machine that was paused. */
static void bob_takes_over_while_her_clock_stands(void)
{
    bob_takes_over();
    passed_ms -= 2 * LEASE_MS;
}

START_TEST(a_holder_that_sleeps_in_a_write_changes_nothing)
{
    void (*const meanwhile[])(void) = { bob_takes_over, bob_takes_over_and_compacts,
                                        bob_takes_over_while_her_clock_stands };
    ann_begins();
    ok(intend("early", &error));
    before_create = meanwhile[_i];
    intend("late", &error);
    failed_with(MEMORIES_BUSY, "this process lost the deployment's lock");
    ck_assert_int_eq(store_audit_add(held, ID, "failed", NULL, NULL), MEMORIES_BUSY);
    store_lease_release(held, lease);
    expect_resources(look(bob), "early ");
    expect_resources(look(ann), "early ");
}
END_TEST

static int slots_called;

static int32_t sleep_then_request(struct memories_call *call, const char *unused)
{
    const struct memories_http_request request = { .size = sizeof request, .method = "POST", .url = "http://" };
    const struct memories_http_request *requests[] = { &request };
    const struct memories_http_response *response;
    slots_called++;
    passed_ms += LEASE_MS;
    return call_host()->http(call, requests, 1, &response);
}

static int32_t sleep_then_run(struct memories_call *call, const char *unused)
{
    AUTO_FREE char *path = text_format("%s/touched", api_state_dir);
    const struct memories_command command = { .size = sizeof command,
                                              .words = (const char *[]){ "touch", path, NULL } };
    const struct memories_command *commands[] = { &command };
    const struct memories_command_result *result;
    slots_called++;
    passed_ms += LEASE_MS;
    int32_t code = call_host()->run(call, commands, 1, &result);
    ck_assert_int_ne(access(path, F_OK), 0);
    return code;
}

START_TEST(work_that_wakes_before_its_renewer_begins_nothing)
{
    ok(add(ann, "fake", ID, "shop"));
    AUTO_SESSION struct session *session = session_find(ann, "shop", &error);
    ok(!session || session_lock(session, &error));
    lease_renewer_free(STEAL(session->renewal.renewer));
    slots_called = 0;
    for (int i = 0; i < 2; i++) {
        struct plugin topology = *session->topology;
        topology.ops.topology.converge = _i ? sleep_then_run : sleep_then_request;
        call_document(&topology, &session->environment, "converge", session->record, NULL, &error);
        failed_with(MEMORIES_CANCELLED, "this process lost the deployment's lock");
    }
    ck_assert_int_eq(slots_called, 1);
    session_cancelled(session, &error);
    failed_with(MEMORIES_BUSY, "not renewed in time");
}
END_TEST

START_TEST(an_entry_without_an_answer_is_read_like_any_other)
{
    ann_begins();
    *(_i ? &loses_answers : &is_away) = true;
    intend("a", &error);
    failed_with(MEMORIES_BUSY, "no answer");
    expect_resources(held, "");
    store_lease_release(held, lease);
    is_away = loses_answers = false;
    passed_ms += 2 * LEASE_MS;
    ann_takes();
    ok(intend("b", &error));
    store_lease_release(held, lease);
    expect_resources(look(bob), _i ? "a b " : "b ");
}
END_TEST

/* The store of ID, as a call that changes it finds it. */
static struct store *look_to_write(memories_context *who)
{
    context_begin_writing(who);
    AUTO_JSON json_object *record = find_record(who, "shop", &error);
    ok(!record);
    return find_store(who, ID);
}

START_TEST(the_lock_is_tested_before_each_lease_at_no_round_trip)
{
    AUTO_FREE char *object = text_format("%s/place/probe/lock", api_state_dir);
    ok(add(ann, "fake", ID, "shop"));
    ok(unlink(object)); /* as in a place that an earlier release has made */
    for (int i = 0; i < 3; i++) {
        round_trips = lock_tests_sent = 0;
        held = look_to_write(ann);
        lease = take(held);
        ck_assert_int_eq(lock_tests_sent, i ? 1 : 2); /* the first lease has to create the object */
        ck_assert_int_eq(round_trips, 2 + 3 + !i);
        ok(access(object, F_OK));
        store_lease_release(held, lease);
    }

    ignores_conditions = true;
    int64_t entries = replica_number(store_replica(held));
    store_lease_take(look_to_write(ann), ID, LEASE_MS, &lease, &error);
    failed_with(MEMORIES_UNSUPPORTED, "create if absent");
    memories_remark(bob, "shop", "test", "text", &error);
    failed_with(MEMORIES_UNSUPPORTED, "create if absent");
    add(bob, "fake", "fake-fake-2", NULL);
    failed_with(MEMORIES_UNSUPPORTED, "create if absent");
    team_rekey_begin(ann->shared->team, "another passphrase", state_limits(ann->shared), &error);
    failed_with(MEMORIES_UNSUPPORTED, "create if absent");
    ck_assert_int_eq(replica_number(store_replica(look(bob))), entries);
    expect_records(bob, ID " ");
}
END_TEST

/* ---- Reading ---- */

static void restart_bob(void)
{
    memories_context_free(bob);
    bob = machine("bob");
}

START_TEST(a_look_costs_the_same_after_any_history)
{
    ok(add(ann, "fake", ID, "shop"));
    for (int remarks = 1; remarks <= 100; remarks *= 10) {
        for (int i = 0; i < remarks; i++)
            ok(memories_remark(ann, "shop", "test", "text", &error));
        for (int most = 3; most >= 2; most--) {
            restart_bob();
            round_trips = 0;
            look(bob);
            ck_assert_int_le(round_trips, most);
        }
    }
    AUTO_JSON json_object *trail = store_audit_list(look(bob), ID, STORE_ALL, &error);
    ck_assert_uint_eq(json_count(trail), 111);
}
END_TEST

/* Whether a status in which the data have this revision writes an entry. */
static bool survey_writes(int revision)
{
    AUTO_SESSION struct session *session = session_find(ann, "shop", &error);
    AUTO_FREE char *text = text_format("{'status':'running','data':{'notes':{'copies':"
                                       "[{'node':'n','current':true,'lineage':'a','revision':%d}]}}}",
                                       revision);
    AUTO_JSON json_object *status = json_tokener_parse(text);
    ok(!session || json_set_bool(session->topology->description, "tells_data", true));
    session->command.lineages = store_lineages_find(session->store, ID, &error);
    int64_t before = replica_number(store_replica(session->store));
    ok(data_check(session, NULL, status, 0, &error));
    return replica_number(store_replica(session->store)) > before;
}

START_TEST(a_status_records_a_loss_of_data_but_not_their_growth)
{
    ok(add(ann, "fake", ID, "shop"));
    ck_assert(survey_writes(5));
    ck_assert(!survey_writes(9));
    ck_assert(survey_writes(2));
}
END_TEST

START_TEST(the_cache_serves_while_the_place_is_away)
{
    ok(add(bob, "fake", ID, "shop"));
    restart_bob();
    is_away = true;
    store_lease_take(look(bob), ID, LEASE_MS, &lease, &error);
    failed_with(MEMORIES_TRANSIENT, "no answer");
    ck_assert_ptr_nonnull(
        strstr(buffer_text(&warnings), "can't be reached, so this command uses the state of " ID " as of 2"));
    ck_assert_ptr_null(find(bob, "other"));
    failed_with(MEMORIES_TRANSIENT, "no answer");
    add(bob, "fake", "fake-fake-2", NULL);
    failed_with(MEMORIES_TRANSIENT, "no answer");
    ok(add(bob, "local", "fake-local-1", "mine"));
    expect_records(bob, ID " fake-local-1 ");
    round_trips = 0;
    AUTO_JSON json_object *mine = find(bob, "mine");
    ck_assert(mine && !round_trips);
}
END_TEST

/* Rows of many sizes in a mixed order make SQLite move them between pages. */
START_TEST(a_snapshot_has_no_remains_of_deleted_rows)
{
    static const char changes[] =
        "CREATE TABLE texts (number INTEGER PRIMARY KEY, text TEXT);"
        "WITH numbers(n) AS (SELECT 1 UNION SELECT n + 1 FROM numbers WHERE n < 3000) INSERT INTO texts"
        " SELECT n * 7919 % 3001, replace(hex(zeroblob(n % 37)), '00', iif(n % 3, 'stayed', 'secret')) FROM numbers;"
        "DELETE FROM texts WHERE text LIKE 'secret%'";
    AUTO_BUFFER struct buffer image = { 0 };
    struct store *store = store_open_replica("rows", NULL, NULL, &error);
    ok(!store || database_execute(store, changes, "change rows", &error) || rows_confirm(store, &error));
    ok(rows_save(store, &image, &error));
    ck_assert_ptr_nonnull(memmem(image.data, image.length, "stayedstayed", 12));
    ck_assert_ptr_null(memmem(image.data, image.length, "secretsecret", 12));
    store_close(store);
}
END_TEST

START_TEST(a_follower_is_told_once_of_each_outage)
{
    ok(add(ann, "fake", ID, "shop"));
    struct store *store = look(bob);
    const struct {
        bool is_away, is_told;
    } looks[] = { { true, true }, { true, false }, { false, false }, { true, true } };
    for (size_t i = 0; i < ARRAY_COUNT(looks); i++) {
        buffer_clear(&warnings);
        is_away = looks[i].is_away;
        passed_ms += STATE_FRESH_MS;
        ok(store_refresh(store, &error));
        ck_assert_int_eq(strstr(buffer_text(&warnings), "can't be reached") != NULL, looks[i].is_told);
    }
}
END_TEST

START_TEST(a_damaged_cache_is_ignored)
{
    size_t bytes;
    ok(add(bob, "fake", ID, "shop"));
    AUTO_FREE char *path =
        text_format("%s/cache/" ID ".%s", bob->shared->directory, store_replica(look(bob))->log.mark);
    AUTO_FREE char *cache = file_read(path, LOG_PAYLOAD_MAX, &bytes, &error);
    *(char *)memmem(cache, bytes, "running", strlen("running")) = 'c';
    ok(file_write(path, cache, bytes, 0600, false, &error));
    restart_bob();
    expect_list(store_deployment_list(look(bob), true, &error), "status", "running ");
}
END_TEST

START_TEST(newer_rows_are_refused_and_hide_no_other_deployment)
{
    ok(add(ann, "fake", ID, "shop") || add(ann, "fake", "fake-fake-2", NULL));
    struct replica *replica = store_replica(look(ann));
    ok(log_append(&replica->log, &replica->position, (struct log_payload){ "\2", 1 }, 0, state_limits(ann->shared),
                  &error));
    ck_assert_ptr_null(find(bob, "shop"));
    failed_with(MEMORIES_UNSUPPORTED, "entry 2 in the change log of " ID " has format 2");
    ck_assert_int_eq(memories_state_forget(bob, "shop", 0, NULL), MEMORIES_CONFLICT);
    expect_records(bob, ID " fake-fake-2 ");
    ck_assert_ptr_nonnull(strstr(buffer_text(&warnings), "the state of " ID " can't be read"));
}
END_TEST

START_TEST(a_running_program_gets_the_new_key_of_its_machine)
{
    ok(add(ann, "fake", ID, "shop"));
    memories_context *agent = machine("ann");
    look(agent);
    ok(team_rekey_begin(ann->shared->team, "another passphrase", state_limits(ann->shared), &error));
    ck_assert_ptr_null(find(agent, "shop"));
    failed_with(MEMORIES_DENIED, "passphrase");
    ok(state_save(ann->shared, &error) || memories_remark(ann, "shop", "test", "text", &error));
    expect_list(store_audit_list(look(agent), ID, STORE_ALL, &error), "event", "remark ");
    memories_context_free(agent);
}
END_TEST

/* ---- Names ---- */

START_TEST(a_word_means_one_deployment)
{
    ok(add(ann, "fake", ID, "shop") || add(bob, "local", "fake-local-1", "mine"));
    add(bob, "fake", "fake-fake-2", "shop");
    failed_with(MEMORIES_CONFLICT, "shop");
    add(bob, "fake", ID, NULL);
    failed_with(MEMORIES_CONFLICT, ID);
    add(bob, "local", "fake-local-2", "shop");
    failed_with(MEMORIES_CONFLICT, "shop");
    add(bob, "fake", "fake-fake-2", "mine");
    failed_with(MEMORIES_CONFLICT, "mine");
    ck_assert_ptr_null(find(bob, "fake-"));
    failed_with(MEMORIES_INVALID, "several deployment ids");
    AUTO_JSON json_object *shared = find(bob, "fake-f"), *own = find(bob, "fake-l");
    ck_assert_str_eq(record_id(shared), ID);
    ck_assert_str_eq(record_id(own), "fake-local-1");

    ok(add(ann, "fake", "fake-fake-3", "mine"));
    expect_records(ann, ID " fake-fake-3 ");
    expect_records(bob, ID " fake-fake-3 fake-local-1 ");
    ck_assert_ptr_nonnull(strstr(buffer_text(&warnings), "refer to the shared deployment as fake-fake-3"));
    shared_close(bob);
    bob->state_address = strdup("");
    expect_records(bob, "fake-local-1 ");
}
END_TEST

START_TEST(a_deleted_deployment_leaves_its_trail_and_no_keys)
{
    AUTO_FREE char *secrets = context_secrets_directory(bob, ID);
    AUTO_JSON json_object *detail = json_tokener_parse("{'name':'shop'}");
    ok(add(ann, "fake", ID "-2", NULL) || directory_make(secrets, 0700, &error));
    ann_begins();
    ok(intend("a", &error) || store_audit_add(held, ID, "deleted", detail, &error));
    struct store *stale = look(bob);
    ok(store_audit_add(stale, ID, "note", NULL, &error));
    ok(store_deployment_delete(held, ID, lease->fence, &error));
    store_lease_release(held, lease);

    store_audit_add(stale, ID, "late", NULL, &error);
    failed_with(MEMORIES_NOT_FOUND, "any more");
    ck_assert_ptr_null(find(bob, ID));
    failed_with(MEMORIES_NOT_FOUND, "any more");
    ck_assert_int_ne(access(secrets, F_OK), 0);
    restart_bob();
    AUTO_FREE char *trail = memories_audit(bob, ID, &error);
    ok(!trail);
    expect_list(json_tokener_parse(trail), "event", "note deleted ");
    api_expect(memories_wait(bob, "shop", "deleted", NULL), NULL, "deleted");
    ok(add(bob, "fake", "fake-fake-3", "shop"));
    expect_records(ann, ID "-2 fake-fake-3 ");
}
END_TEST

START_TEST(what_was_moved_out_is_not_deleted)
{
    ann_begins();
    ok(store_audit_add(held, ID, "pull", NULL, &error) || replica_move_out(store_replica(held), lease->fence, &error));
    store_lease_release(held, lease);
    ck_assert_ptr_null(find(bob, "shop"));
    failed_with(MEMORIES_NOT_FOUND, "the deployment was removed");
    ck_assert_ptr_null(memories_wait(bob, ID, "deleted", &error));
    failed_with(MEMORIES_NOT_FOUND, "may still exist");
}
END_TEST

START_TEST(one_machine_looks_after_it_until_it_is_silent)
{
    ok(add(ann, "fake", ID, "shop"));
    for (int i = 0; i < 2; i++) {
        ok(memories_care_claim(ann, ID, &error));
        passed_ms += 4 * LEASE_MS;
        memories_care_claim(bob, ID, &error);
        failed_with(MEMORIES_CONFLICT, "manages it");
    }
    passed_ms += 2 * LEASE_MS;
    ok(memories_care_claim(bob, ID, &error));
    ck_assert_int_eq(memories_care_claim(ann, ID, NULL), MEMORIES_CONFLICT);
}
END_TEST

/* A minute of ann's agent, which has another context for its visits. */
static void keep_for_a_minute(memories_context *visit)
{
    for (int round = 0; round < 2; round++) {
        passed_ms += LEASE_MS / 2;
        expect_records(ann, ID " ");
    }
    ok(memories_care_claim(visit, ID, &error));
    look(visit);
}

START_TEST(an_idle_agent_sends_at_most_150000_requests_a_month)
{
    const int minutes = 120, month = 31 * 24 * 60;
    int sent[2] = { 0 };
    ok(add(ann, "fake", ID, "shop") || memories_care_begin(ann, &error) || memories_care_begin(bob, &error));
    memories_context *visit = NULL;
    listings_sent = 0;
    for (int minute = 0; minute < minutes; minute++) {
        requests_sent = 0;
        if (minute % 10 == 0) {
            memories_context_free(visit);
            visit = machine("ann");
        }
        keep_for_a_minute(visit);
        sent[0] += atomic_exchange(&requests_sent, 0);
        ck_assert_int_eq(memories_care_claim(bob, ID, NULL), MEMORIES_CONFLICT); /* he stands by */
        look(bob);
        sent[1] += requests_sent;
    }
    memories_context_free(visit);
    ck_assert_int_le(sent[0] * month / minutes, 150000);
    ck_assert_int_le(sent[1] * month / minutes, 150000);
    ck_assert_int_le(listings_sent, 10 * minutes / 60);
}
END_TEST

START_TEST(an_idle_agent_misses_nothing)
{
    memories_context *command = machine("ann");
    ok(add(ann, "fake", ID, "shop") || memories_care_begin(ann, &error));
    keep_for_a_minute(ann);
    /* One entry, several, and so many that a compaction deletes the next one. */
    const int counts[] = { 1, 3, LOG_COMPACT_AFTER };
    for (size_t i = 0; i < ARRAY_COUNT(counts); i++) {
        for (int n = 0; n < counts[i]; n++)
            ok(store_audit_add(look_to_write(bob), ID, "note", NULL, &error));
        passed_ms += LEASE_MS / 2;
        ck_assert_int_eq(replica_number(store_replica(look(ann))), replica_number(store_replica(look_to_write(bob))));
    }

    /* The work of its own machine at once, and a lease closely. */
    lease = take(held = look_to_write(command));
    AUTO_FREE char *during = memories_records(ann, &error);
    ck_assert_ptr_nonnull(strstr(during, "holder"));
    store_lease_release(held, lease);
    lease = take(held = look_to_write(bob));
    expect_records(ann, ID " ");
    store_lease_release(held, lease);
    passed_ms += STATE_FRESH_MS;
    AUTO_FREE char *after = memories_records(ann, &error);
    ck_assert_ptr_null(strstr(after, "holder"));
    ok(add(command, "fake", "fake-fake-2", NULL));
    expect_records(ann, ID " fake-fake-2 ");
    memories_context_free(command);

    ok(add(bob, "fake", "fake-fake-3", NULL));
    passed_ms += 3 * LEASE_MS;
    expect_records(ann, ID " fake-fake-2 fake-fake-3 ");
}
END_TEST

START_TEST(a_renewal_that_was_not_seen_yet_is_no_reason_to_take_over)
{
    ok(add(ann, "fake", ID, "shop") || memories_care_begin(bob, &error) || memories_care_claim(ann, ID, &error));
    passed_ms += 4 * LEASE_MS + LEASE_MS / 2;
    look(bob);
    ok(memories_care_claim(ann, ID, &error));
    passed_ms += LEASE_MS;
    ck_assert_int_eq(memories_care_claim(bob, ID, NULL), MEMORIES_CONFLICT);
}
END_TEST

START_TEST(an_older_version_may_only_take_it_down)
{
    memories_config *config = api_config("fake", "{}");
    ok(memories_config_set_name(config, "one", &error));
    memories_deployment *made = memories_deploy(ann, config, 0, &error);
    api_expect(made, error, "running");
    AUTO_JSON json_object *record = find(ann, "one"), *files = json_tokener_parse("{'team/version': '100.0.0'}");
    const char *id = record_id(record);
    ok(store_file_change(find_store(ann, id), id, STORE_WITHOUT_LEASE, files, &error));
    ck_assert_ptr_null(memories_update(ann, id, config, 0, &error));
    memories_config_free(config);
    failed_with(MEMORIES_UNSUPPORTED, "install memories 100.0.0");
    ck_assert_ptr_null(memories_resume(ann, id, 0, &error));
    failed_with(MEMORIES_UNSUPPORTED, "install memories 100.0.0");
    made = memories_delete(ann, id, 0, &error);
    api_expect(made, error, "deleted");
}
END_TEST

START_TEST(one_deploys_and_the_other_goes_on)
{
    AUTO_FREE char *cloud = text_format("%s/fake", ann->state_dir), *link = text_format("%s/fake", bob->state_dir);
    ok(mkdir(cloud, 0700) || symlink(cloud, link));
    memories_config *config = api_config("fake", "{fake_nodes: 20}");
    ok(memories_config_set_name(config, "one", &error));
    memories_deployment *made = memories_deploy(ann, config, 0, &error);
    memories_config_free(config);
    api_expect(made, error, "running");
    expect_list(store_deployment_list(ann->store, true, &error), "id", "");
    made = memories_stop(bob, "one", 0, &error);
    api_expect(made, error, "stopped");
    made = memories_show(ann, "one", &error);
    api_expect(made, error, "stopped");
    made = memories_delete(bob, "one", 0, &error);
    api_expect(made, error, "deleted");
    expect_records(ann, "");
}
END_TEST

/* ---- Keys, and moves ---- */

static void write_secret(const char *name, const char *text)
{
    AUTO_FREE char *directory = context_secrets_directory(ann, ID), *path = text_format("%s/%s", directory, name);
    ok(directory_make(directory, 0700, &error) || file_write(path, text, strlen(text), 0600, false, &error));
}

static void write_key(const char *text)
{
    write_secret("ca.key", text);
}

static void expect_key_after_load(struct store *store, const char *wanted)
{
    ok(shared_load_secrets(store, &error));
    AUTO_JSON json_object *files = shared_secrets_read(store_replica(store)->state->context, ID, &error);
    ck_assert_pstr_eq(json_get_string(files, "secrets/ca.key"), wanted);
}

START_TEST(a_reader_on_the_holders_machine_undoes_no_key)
{
    memories_context *reader = machine("ann");
    ann_begins();
    write_key("first");
    ok(shared_save_secrets(held, &error) || intend("a", &error));
    write_key("second");
    struct store *older = look(reader);
    expect_key_after_load(older, "second");
    expect_key_after_load(look(bob), "first");
    ok(shared_save_secrets(held, &error));
    expect_key_after_load(older, "second");
    expect_key_after_load(look(bob), "second");

    memories_state_leave(reader, 0, &error);
    failed_with(MEMORIES_BUSY, "is working on a shared deployment");
    AUTO_FREE char *secrets = context_secrets_directory(ann, ID);
    ok(directory_remove(secrets, &error));
    shared_save_secrets(held, &error);
    failed_with(MEMORIES_FAILED, "were removed");
    expect_key_after_load(held, "second");
    store_lease_release(held, lease);
    ok(memories_state_leave(reader, 0, &error));
    memories_context_free(reader);
}
END_TEST

static void expect_team_keys_after_work(const char *wanted)
{
    ann_takes();
    ok(shared_load_secrets(held, &error) || shared_save_secrets(held, &error));
    store_lease_release(held, lease);
    AUTO_JSON json_object *rows = store_file_list(look(bob), ID, "secrets/", &error);
    AUTO_JSON json_object *expected = json_tokener_parse(wanted);
    ck_assert_msg(json_equal(rows, expected), "%s", json_object_to_json_string(rows));
}

START_TEST(keys_that_were_not_saved_never_reach_the_team)
{
    ann_begins();
    write_key("saved");
    ok(shared_save_secrets(held, &error));
    write_key("garbled");
    write_secret("client.key", "half of a pair");
    store_lease_release(held, lease);
    if (_i)
        expect_key_after_load(look(ann), "saved");
    expect_team_keys_after_work("{'secrets/ca.key':'saved'}");
}
END_TEST

START_TEST(a_reader_from_before_the_lease_undoes_no_key)
{
    memories_context *reader = machine("ann");
    ann_begins();
    write_key("first");
    ok(shared_save_secrets(held, &error));
    store_lease_release(held, lease);
    struct store *older = look(reader);
    ann_takes();
    ok(shared_load_secrets(held, &error));
    write_key("second");
    expect_key_after_load(older, "second");
    store_lease_release(held, lease);
    memories_context_free(reader);
}
END_TEST

START_TEST(a_lost_authority_can_be_copied_in)
{
    ann_begins();
    write_secret("ca.crt", "recovered");
    ok(shared_save_secrets(held, &error));
    store_lease_release(held, lease);
    write_key("found");
    write_secret("ca.crt", "other");
    expect_key_after_load(look(ann), "found");
    expect_team_keys_after_work("{'secrets/ca.crt':'recovered','secrets/ca.key':'found'}");
}
END_TEST

START_TEST(keys_stay_in_their_directory)
{
    AUTO_JSON json_object *files = json_tokener_parse("{'secrets/../outside':'x'}");
    ok(add(ann, "fake", ID, "shop") || store_file_change(look(ann), ID, STORE_WITHOUT_LEASE, files, &error));
    shared_load_secrets(look(bob), &error);
    failed_with(MEMORIES_FAILED, "refers to a file outside");
}
END_TEST

START_TEST(what_is_local_busy_or_unfinished_does_not_move)
{
    AUTO_JSON json_object *changes = json_tokener_parse("{'status':'updating'}");
    ok(add(bob, "local", "fake-local-1", "own"));
    memories_state_push(bob, "own", 0, &error);
    failed_with(MEMORIES_UNSUPPORTED, "its nodes run on this machine");
    ann_begins();
    memories_state_pull(bob, "shop", 0, &error);
    failed_with(MEMORIES_BUSY, "is being worked on");
    ok(store_deployment_settle(held, lease, changes, &error));
    memories_state_pull(bob, "shop", 0, &error);
    failed_with(MEMORIES_CONFLICT, "unfinished operation");
}
END_TEST

static int pull_once(const char *entry, void *user_data)
{
    if (strstr(entry, "remark"))
        ok(memories_state_pull(ann, "shop", 0, &error));
    passed_ms += STATE_FRESH_MS;
    return 0;
}

START_TEST(a_follower_ends_when_the_deployment_moves_away)
{
    ok(add(ann, "fake", ID, "shop") || memories_remark(ann, "shop", "test", "text", &error));
    memories_events(bob, "shop", 10, true, pull_once, NULL, &error);
    failed_with(MEMORIES_NOT_FOUND, "has moved");
}
END_TEST

START_TEST(the_holder_of_a_forgotten_log_stops)
{
    ann_begins();
    struct replica *his = store_replica(look(bob));
    ok(log_forget(&his->log, state_limits(bob->shared), &error));
    passed_ms += LEASE_MS / 10;
    store_refresh(held, &error);
    failed_with(MEMORIES_BUSY, "no longer in the shared state");
    store_lease_release(held, lease);
}
END_TEST

START_TEST(the_team_reads_the_secrets_of_a_plain_backup_also_after_a_rekey)
{
    AUTO_JSON json_object *header = json_tokener_parse("{'whole':{'config':{'word':'hunter2'}}}");
    const struct backup_file file = { .header = header, .name = (char *)"one.backup" };
    ok(add(ann, "fake", ID, "shop"));
    AUTO_SESSION struct session *session = session_find(ann, "shop", &error);
    ok(!session || backup_secrets_seal(session, header, &error) || memories_state_rekey(bob, "new words", 0, &error));
    ck_assert_ptr_null(strstr(json_object_to_json_string(header), "hunter2"));
    AUTO_JSON json_object *config = backup_secrets_config(bob, &file, &error);
    ck_assert_pstr_eq(json_get_string(config, "word"), "hunter2");
    ck_assert_ptr_null(backup_secrets_config(context, &file, &error));
    failed_with(MEMORIES_DENIED, "can't be decrypted with this state directory's key");
    json_object_object_del(header, "team_sealed");
    ck_assert_ptr_null(backup_secrets_config(bob, &file, &error));
    failed_with(MEMORIES_DENIED, "can't be decrypted with this state directory's key");
}
END_TEST

START_TEST(a_holder_outlasts_a_rekey_which_is_finished_afterwards)
{
    ann_begins();
    memories_state_rekey(bob, "new words", 0, &error);
    AUTO_FREE char *hint = memories_error_program_hint(memories_error_next(error));
    ck_assert_pstr_eq(hint, "finish the re-encryption with the same new passphrase: memories_state_rekey");
    failed_with(MEMORIES_BUSY, "is being worked on");
    ok(intend("a", &error));
    store_lease_release(held, lease);
    ok(memories_state_rekey(bob, "new words", 0, &error));
    ck_assert_ptr_nonnull(strstr(buffer_text(&warnings), "only be opened with the previous passphrase"));
    expect_list(store_resource_list(look(bob), ID, &error), "key", "a ");
}
END_TEST

/* ---- A place that fails, loses objects, or is set back ---- */

static void in_test_directory(const char *command)
{
    AUTO_FREE char *line = text_format("cd '%s' && %s", api_state_dir, command);
    ck_assert_int_eq(system(line), 0);
    passed_ms += STATE_FRESH_MS;
}
#define GARBLE(files) "for file in " files "; do echo garbled >$file; done"
#define KEEP_A_COPY "cp -a place copy"
#define SET_BACK "rm -r place && cp -a copy place"

static void restart_machines(void)
{
    memories_context_free(ann);
    ann = machine("ann");
    restart_bob();
    buffer_clear(&warnings);
}

static void was_warned(const char *part)
{
    ck_assert_msg(strstr(buffer_text(&warnings), part), "%s", buffer_text(&warnings));
}

static void expect_status(memories_context *who, const char *status)
{
    memories_deployment *shown = memories_show(who, "one", &error);
    api_expect(shown, error, status);
}

static void change(memories_context *who, typeof(memories_stop) *call, uint32_t flags, const char *status)
{
    memories_deployment *changed = call(who, "one", flags, &error);
    api_expect(changed, error, status);
}

static void update_to(memories_context *who, const char *settings)
{
    memories_config *config = api_config("fake", settings);
    memories_deployment *updated = memories_update(who, "one", config, 0, &error);
    memories_config_free(config);
    api_expect(updated, error, "running");
}

static int64_t nodes_on_record(memories_context *who)
{
    AUTO_JSON json_object *record = find(who, "one");
    ok(!record);
    return json_get_int(record_config(record), "fake_nodes", 0);
}

static size_t count_events(memories_context *who, const char *event)
{
    AUTO_FREE char *text = memories_audit(who, "one", &error);
    ok(!text);
    AUTO_JSON json_object *trail = json_tokener_parse(text);
    size_t count = 0;
    for (size_t i = 0; i < json_count(trail); i++)
        count += json_says(json_at(trail, i), "event", event);
    return count;
}

/* Ann deploys "one" with one node, and updates it to two. Bob has seen that. */
static void deploy_one(void)
{
    in_test_directory("mkdir ann/fake && ln -s ../ann/fake bob/fake");
    memories_config *config = api_config("fake", "{fake_nodes: 1}");
    ok(memories_config_set_name(config, "one", &error));
    memories_deployment *made = memories_deploy(ann, config, 0, &error);
    memories_config_free(config);
    api_expect(made, error, "running");
    in_test_directory(KEEP_A_COPY);
    update_to(ann, "{fake_nodes: 2}");
    expect_status(bob, "running");
    restart_machines();
}

static const struct outage {
    int refusal, refusal_of_writes;
    const char *loss;
} outages[] = {
    { .refusal = MEMORIES_TRANSIENT },
    { .refusal = MEMORIES_DENIED },
    { .refusal = MEMORIES_NOT_FOUND },
    { .refusal_of_writes = MEMORIES_DENIED },
    { .loss = "rm -r place/*" },
    { .loss = "rm place/catalog/*" },
    { .loss = "rm -r place/logs" },
    { .loss = GARBLE("place/catalog/*") },
    { .loss = GARBLE("place/logs/*/*/*") },
    { .loss = SET_BACK },
};

static void begin_outage(const struct outage *outage)
{
    refusal = outage->refusal;
    refusal_of_writes = outage->refusal_of_writes;
    if (outage->loss)
        in_test_directory(outage->loss);
}

START_TEST(after_any_failure_the_cache_serves_and_goes_back_to_the_place)
{
    deploy_one();
    begin_outage(&outages[_i]);
    ck_assert_int_eq(nodes_on_record(ann), 2);
    if (!refusal_of_writes) {
        was_warned("from this machine's cache");
        memories_state_leave(ann, 0, &error);
        failed_with(MEMORIES_CONFLICT, "the last copy");
    }
    ck_assert_ptr_null(memories_stop(ann, "one", 0, &error));
    failed_with(memories_error_code(error), "--from-cache");

    change(ann, memories_roll_back, MEMORIES_FROM_CACHE | MEMORIES_ALLOW_DATA_LOSS, "running");
    restart_machines();
    change(ann, memories_stop, MEMORIES_FROM_CACHE, "stopped");
    restart_machines();
    expect_status(ann, "stopped");
    was_warned("changes that are not uploaded yet");
    memories_state_leave(ann, 0, &error);
    failed_with(MEMORIES_CONFLICT, "the last copy");

    refusal = refusal_of_writes = 0;
    if (outages[_i].loss)
        ok(memories_state_push(ann, NULL, MEMORIES_FROM_CACHE, &error));
    expect_status(ann, "stopped");
    restart_machines();
    memories_context *job = machine("job");
    ck_assert_int_eq(nodes_on_record(job), 1);
    memories_context_free(job);
    ck_assert_uint_eq(count_events(bob, "from cache"), 2);
    change(bob, memories_start, 0, "running");
    expect_status(ann, "running");
    ck_assert_str_eq(buffer_text(&warnings), "");
    ok(memories_state_leave(ann, 0, &error));
}
END_TEST

START_TEST(a_deployment_is_pulled_from_the_cache_and_pushed_again)
{
    deploy_one();
    begin_outage(&outages[_i ? ARRAY_COUNT(outages) - 1 : 4]);
    ok(memories_state_pull(ann, "one", MEMORIES_FROM_CACHE, &error));
    change(ann, memories_stop, 0, "stopped");
    ck_assert_int_ne(memories_state_push(ann, "one", 0, &error), 0);
    failed_with(memories_error_code(error), "--from-cache");
    ok(memories_state_push(ann, "one", MEMORIES_FROM_CACHE, &error));
    expect_list(store_deployment_list(ann->store, true, &error), "id", "");
    expect_status(bob, "stopped");
    ck_assert_int_eq(nodes_on_record(bob), 2);
}
END_TEST

static void ann_works_from_the_cache(typeof(memories_stop) *call, const char *status)
{
    refusal = MEMORIES_DENIED;
    change(ann, call, MEMORIES_FROM_CACHE, status);
    refusal = 0;
    restart_machines();
}

START_TEST(a_draft_and_other_work_both_count_if_one_has_changed_nothing)
{
    deploy_one();
    ann_works_from_the_cache(_i ? memories_resume : memories_stop, _i ? "running" : "stopped");
    if (_i) {
        change(bob, memories_stop, 0, "stopped");
    } else {
        AUTO_JSON json_object *record = find(bob, "one");
        struct store *store = find_store(bob, record_id(record));
        for (int i = 0; i < 3; i++) {
            ok(store_lease_take(store, record_id(record), LEASE_MS, &lease, &error));
            ok(store_audit_add(store, record_id(record), "backup", NULL, &error));
            store_lease_release(store, lease);
        }
    }
    AUTO_JSON json_object *before = find(bob, "one");
    in_test_directory("cp -a ann/shared/*/drafts .");
    expect_status(ann, "stopped");
    was_warned("(made with --from-cache) are now uploaded to");
    in_test_directory("cp -a drafts ann/shared/*/"); /* as after a kill before the draft is removed */
    expect_status(ann, "stopped");
    expect_status(bob, "stopped");
    ck_assert_uint_eq(count_events(bob, "from cache"), 1);
    ck_assert_uint_eq(count_events(bob, "backup"), _i ? 0 : 3);
    AUTO_JSON json_object *after = find(bob, "one");
    ck_assert_int_eq(json_get_int(after, "revision", 0), json_get_int(before, "revision", 0) + !_i);
}
END_TEST

START_TEST(a_draft_never_undoes_the_work_of_others_unasked)
{
    deploy_one();
    ann_works_from_the_cache(memories_stop, "stopped");
    update_to(bob, "{fake_nodes: 3}");
    for (uint32_t flags = 0; flags <= MEMORIES_FROM_CACHE; flags += MEMORIES_FROM_CACHE) {
        ck_assert_ptr_null(memories_start(ann, "one", flags, &error));
        failed_with(MEMORIES_CONFLICT, "has conflicting changes");
    }
    memories_state_push(ann, "one", MEMORIES_FROM_CACHE, &error);
    failed_with(MEMORIES_CONFLICT, "that this machine's copy lacks");
    ck_assert_int_eq(nodes_on_record(bob), 3);
    if (_i) {
        ok(memories_state_push(ann, "one", MEMORIES_FROM_CACHE | MEMORIES_ALLOW_DATA_LOSS, &error));
        ck_assert_ptr_null(memories_start(bob, "one", 0, &error));
        failed_with(MEMORIES_FAILED, "differs from what this machine last read");
    }
    ok(memories_state_reset(_i ? bob : ann, 0, &error));
    in_test_directory(_i ? "test -s ann/shared/*/former/*/cache/*" : "test -s ann/shared/*/former/*/drafts/*");
    ck_assert_int_eq(nodes_on_record(ann), _i ? 2 : 3);
    ck_assert_int_eq(nodes_on_record(bob), _i ? 2 : 3);
    change(_i ? bob : ann, memories_stop, 0, "stopped");
    memories_state_leave(_i ? bob : ann, 0, &error);
    failed_with(MEMORIES_CONFLICT, "/former/");
}
END_TEST

START_TEST(the_lease_of_a_draft_keeps_this_machines_processes_apart)
{
    ok(add(ann, "fake", ID, "shop"));
    memories_context *second = machine("ann");
    struct store *stores[] = { look(ann), look(second) };
    refusal = MEMORIES_DENIED;
    passed_ms += STATE_FRESH_MS;
    ann->from_cache = second->from_cache = true;
    lease = take(held = stores[0]);
    ok(store_audit_add(held, ID, "first", NULL, &error));
    store_lease_take(stores[1], ID, LEASE_MS, &(struct lease *){ NULL }, &error);
    failed_with(MEMORIES_BUSY, "is being worked on");
    ok(store_audit_add(stores[1], ID, "second", NULL, &error) || intend("a", &error));
    refusal = 0;
    store_lease_take(look(second), ID, LEASE_MS, &(struct lease *){ NULL }, &error);
    failed_with(MEMORIES_BUSY, "a command on this machine");
    store_lease_release(held, lease);
    look(second);
    expect_list(store_audit_list(look(bob), ID, STORE_ALL, &error), "event", "first second ");
    expect_resources(look(bob), "a ");
    memories_context_free(second);
}
END_TEST

START_TEST(the_cache_has_the_steps_of_work_that_an_outage_has_stopped)
{
    ann_begins();
    ok(intend("a", &error));
    is_away = true;
    memories_context *later = machine("ann");
    expect_resources(look(later), "a ");
    memories_context_free(later);
    store_lease_release(held, lease);
}
END_TEST

START_TEST(a_log_that_was_set_back_is_noticed_after_it_has_grown_again)
{
    ok(add(ann, "fake", ID, "shop"));
    in_test_directory(KEEP_A_COPY);
    ok(memories_remark(ann, "shop", "test", "today", &error));
    in_test_directory(SET_BACK);
    for (int i = 0; i <= LOG_COMPACT_AFTER; i++)
        ok(memories_remark(bob, "shop", "test", "a job", &error));
    expect_list(store_audit_list(look(ann), ID, STORE_ALL, &error), "event", "remark ");
    memories_remark(ann, "shop", "test", "text", &error);
    failed_with(MEMORIES_FAILED, "lacks changes that this machine has already read");
}
END_TEST

START_TEST(a_catalog_that_was_set_back_is_noticed_after_it_has_grown_again)
{
    in_test_directory(KEEP_A_COPY);
    ok(add(ann, "fake", ID, "shop"));
    in_test_directory(SET_BACK);
    ok(add(bob, "fake", "fake-fake-2", NULL) || (_i && add(bob, "fake", "fake-fake-3", NULL)));
    expect_records(ann, ID " ");
    was_warned("lacks " ID);
    add(ann, "fake", "fake-fake-4", "shop");
    failed_with(MEMORIES_FAILED, "memories state push --from-cache");
    ok(memories_state_push(ann, NULL, MEMORIES_FROM_CACHE, &error));
    expect_records(bob, _i ? ID " fake-fake-2 fake-fake-3 " : ID " fake-fake-2 ");
    look(bob);
}
END_TEST

START_TEST(a_running_program_goes_by_what_its_machine_has_seen)
{
    ok(add(ann, "fake", ID, "shop"));
    memories_context *agent = machine("ann");
    look(agent);
    in_test_directory(KEEP_A_COPY);
    ok(memories_remark(ann, "shop", "test", "today", &error));
    in_test_directory(SET_BACK);
    memories_remark(agent, "shop", "test", "text", &error);
    failed_with(MEMORIES_FAILED, "differs from what this machine last read");
    memories_context_free(agent);
}
END_TEST

START_TEST(no_new_state_begins_over_the_last_copy_of_one)
{
    AUTO_FREE char *address = text_format("%s/place", api_state_dir);
    ok(add(ann, "fake", ID, "shop"));
    in_test_directory("rm -r place/*");
    memories_state_init(ann, address, "other words", 0, &error);
    failed_with(MEMORIES_FAILED, "memories state push --from-cache");
    ok(memories_state_init(bob, address, "other words", 0, &error));
    memories_state_push(ann, NULL, MEMORIES_FROM_CACHE, &error);
    failed_with(MEMORIES_FAILED, "belongs to another shared state");
    ok(memories_state_pull(ann, "shop", MEMORIES_FROM_CACHE, &error) || memories_state_leave(ann, 0, &error));
    ok(memories_state_join(ann, address, "other words", 0, &error) || memories_state_push(ann, "shop", 0, &error));
    look(bob);
}
END_TEST

START_TEST(a_log_that_was_forgotten_is_not_taken_for_a_loss)
{
    ok(add(ann, "fake", ID, "shop"));
    look(bob);
    ok(memories_state_pull(ann, "shop", 0, &error) || memories_state_forget(ann, ID, 0, &error));
    expect_records(bob, "");
}
END_TEST

START_TEST(a_damaged_log_with_later_entries_is_not_replaced_unasked)
{
    ok(add(ann, "fake", ID, "shop") || memories_remark(bob, "shop", "test", "later", &error));
    in_test_directory(GARBLE("place/logs/*/*/*") " && " KEEP_A_COPY);
    if (_i)
        ok(memories_state_pull(ann, "shop", MEMORIES_FROM_CACHE, &error));
    memories_state_push(ann, "shop", MEMORIES_FROM_CACHE, &error);
    failed_with(MEMORIES_CONFLICT, "may have changes to");
    in_test_directory("diff -r place copy");
    ok(memories_state_push(ann, "shop", MEMORIES_FROM_CACHE | MEMORIES_ALLOW_DATA_LOSS, &error));
    look(ann);
}
END_TEST

/* Each attempt leaves an entry without its snapshot. */
START_TEST(a_repair_that_was_cut_off_is_not_taken_for_later_work)
{
    ok(add(ann, "fake", ID, "shop"));
    in_test_directory(GARBLE("place/logs/*/*/*"));
    refuses_snapshots = true;
    for (int i = 0; i < 2; i++) {
        memories_state_push(ann, NULL, MEMORIES_FROM_CACHE, &error);
        failed_with(MEMORIES_DENIED, "no snapshots");
    }
    refuses_snapshots = false;
    ok(memories_state_push(ann, NULL, MEMORIES_FROM_CACHE, &error));
    look(bob);
}
END_TEST

START_TEST(a_later_copy_goes_over_an_earlier_one_that_was_put_back)
{
    AUTO_JSON json_object *changes = json_tokener_parse("{'config':{'directory':'" BUNDLE "'}}");
    ann_begins();
    ok(store_audit_add(held, ID, "first", NULL, &error) || store_deployment_settle(held, lease, changes, &error));
    look(bob);
    ok(memories_remark(ann, "shop", "test", "later", &error));
    in_test_directory("rm -r place/*");
    memories_state_reset(bob, 0, &error);
    failed_with(MEMORIES_NOT_FOUND, "--from-cache");
    restart_machines();
    ok(memories_state_push(bob, NULL, MEMORIES_FROM_CACHE, &error));
    was_warned("lacks the shipped files of 1");
    ok(memories_state_push(ann, NULL, MEMORIES_FROM_CACHE, &error));
    passed_ms += STATE_FRESH_MS;
    expect_list(store_audit_list(look(bob), ID, STORE_ALL, &error), "event", "first remark put back ");
}
END_TEST

START_TEST(a_catalog_that_lacks_later_deployments_is_not_put_back_unasked)
{
    ok(add(ann, "fake", ID, "shop") || add(bob, "fake", "fake-fake-2", "later"));
    in_test_directory(_i ? "rm place/catalog/*" : GARBLE("place/catalog/*"));
    memories_state_push(ann, NULL, MEMORIES_FROM_CACHE, &error);
    failed_with(MEMORIES_CONFLICT, "logs/later/fake-fake-2.");
    ok(memories_state_push(_i ? ann : bob, NULL, MEMORIES_FROM_CACHE | (_i ? MEMORIES_ALLOW_DATA_LOSS : 0), &error));
    expect_records(ann, _i ? ID " " : ID " fake-fake-2 ");
}
END_TEST

#define ANN_HAS_NO_COPY "! find ann -name '" ID "*' | grep ."

/* Bob has no copy, and drops the log of which Ann has the last one. */
static void bob_forgets(void)
{
    ok(add(ann, "fake", ID, "shop"));
    in_test_directory(GARBLE("place/logs/*/*/*"));
    ok(memories_state_forget(bob, "shop", 0, &error));
    passed_ms += STATE_FRESH_MS;
}

static void delete_as(memories_context *who, const char *id)
{
    AUTO_JSON json_object *record = find(who, id);
    struct store *store = find_store(who, id);
    ok(store_lease_take(store, id, LEASE_MS, &lease, &error) ||
       store_deployment_delete(store, id, lease->fence, &error));
    store_lease_release(store, lease);
}

START_TEST(a_copy_that_the_catalog_lacks_is_kept_until_the_deployment_is_deleted)
{
    bob_forgets();
    passed_ms += DAY_MS;
    expect_records(ann, "");
    in_test_directory("test -s ann/shared/*/former/*/cache/*");
    was_warned("no deletion was recorded");
    ok(add(bob, "fake", ID, "shop")); /* as by recover */
    delete_as(bob, ID);
    passed_ms += STATE_FRESH_MS;
    expect_records(ann, "");
    in_test_directory(ANN_HAS_NO_COPY);
}
END_TEST

START_TEST(a_deletion_removes_copies_also_when_the_catalog_has_dropped_its_row)
{
    ok(add(ann, "fake", ID, "shop"));
    delete_as(bob, ID);
    ok(memories_state_rekey(bob, "new words", 0, &error));
    ok(memories_context_set_state(ann, NULL, "new words", &error));
    passed_ms += DAY_MS;
    expect_records(ann, "");
    in_test_directory(ANN_HAS_NO_COPY);
}
END_TEST

START_TEST(nobody_leaves_unasked_with_a_copy_that_the_catalog_lacks)
{
    bob_forgets();
    passed_ms += _i ? DAY_MS : 0;
    if (_i < 2)
        expect_records(ann, "");
    memories_state_leave(ann, 0, &error);
    failed_with(MEMORIES_CONFLICT, _i == 1 ? "/former/" : "the last copy of " ID);
    ok(memories_state_leave(ann, MEMORIES_ALLOW_DATA_LOSS, &error));
}
END_TEST

int main(void)
{
    api_begin();
    Suite *suite = suite_create("replica");
    TCase *tests = tcase_create("replica");
    tcase_add_unchecked_fixture(tests, make_keys, NULL);
    tcase_add_checked_fixture(tests, set_up, tear_down);
    tcase_set_timeout(tests, 180);
    tcase_add_test(tests, outcomes_travel_with_the_next_intent_or_after_a_while);
    tcase_add_test(tests, notes_of_others_and_the_holders_changes_all_stay);
    tcase_add_test(tests, threads_commit_as_a_group);
    tcase_add_test(tests, of_two_at_once_one_names_the_other);
    tcase_add_loop_test(tests, a_lease_goes_by_the_clock_of_the_place, 0, 2);
    tcase_add_test(tests, a_holder_stops_before_others_may_take_over);
    tcase_add_loop_test(tests, a_holder_that_sleeps_in_a_write_changes_nothing, 0, 3);
    tcase_add_loop_test(tests, work_that_wakes_before_its_renewer_begins_nothing, 0, 2);
    tcase_add_loop_test(tests, an_entry_without_an_answer_is_read_like_any_other, 0, 2);
    tcase_add_test(tests, the_lock_is_tested_before_each_lease_at_no_round_trip);
    tcase_add_test(tests, a_look_costs_the_same_after_any_history);
    tcase_add_test(tests, a_status_records_a_loss_of_data_but_not_their_growth);
    tcase_add_test(tests, the_cache_serves_while_the_place_is_away);
    tcase_add_test(tests, a_snapshot_has_no_remains_of_deleted_rows);
    tcase_add_test(tests, a_follower_is_told_once_of_each_outage);
    tcase_add_test(tests, a_damaged_cache_is_ignored);
    tcase_add_test(tests, newer_rows_are_refused_and_hide_no_other_deployment);
    tcase_add_test(tests, a_running_program_gets_the_new_key_of_its_machine);
    tcase_add_test(tests, a_word_means_one_deployment);
    tcase_add_test(tests, a_deleted_deployment_leaves_its_trail_and_no_keys);
    tcase_add_test(tests, what_was_moved_out_is_not_deleted);
    tcase_add_test(tests, one_machine_looks_after_it_until_it_is_silent);
    tcase_add_test(tests, an_idle_agent_sends_at_most_150000_requests_a_month);
    tcase_add_test(tests, an_idle_agent_misses_nothing);
    tcase_add_test(tests, a_renewal_that_was_not_seen_yet_is_no_reason_to_take_over);
    tcase_add_test(tests, an_older_version_may_only_take_it_down);
    tcase_add_test(tests, one_deploys_and_the_other_goes_on);
    tcase_add_test(tests, a_reader_on_the_holders_machine_undoes_no_key);
    tcase_add_loop_test(tests, keys_that_were_not_saved_never_reach_the_team, 0, 2);
    tcase_add_test(tests, a_reader_from_before_the_lease_undoes_no_key);
    tcase_add_test(tests, a_lost_authority_can_be_copied_in);
    tcase_add_test(tests, keys_stay_in_their_directory);
    tcase_add_test(tests, what_is_local_busy_or_unfinished_does_not_move);
    tcase_add_test(tests, a_follower_ends_when_the_deployment_moves_away);
    tcase_add_test(tests, the_holder_of_a_forgotten_log_stops);
    tcase_add_test(tests, the_team_reads_the_secrets_of_a_plain_backup_also_after_a_rekey);
    tcase_add_test(tests, a_holder_outlasts_a_rekey_which_is_finished_afterwards);
    tcase_add_loop_test(tests, after_any_failure_the_cache_serves_and_goes_back_to_the_place, 0, ARRAY_COUNT(outages));
    tcase_add_loop_test(tests, a_deployment_is_pulled_from_the_cache_and_pushed_again, 0, 2);
    tcase_add_loop_test(tests, a_draft_and_other_work_both_count_if_one_has_changed_nothing, 0, 2);
    tcase_add_loop_test(tests, a_draft_never_undoes_the_work_of_others_unasked, 0, 2);
    tcase_add_test(tests, the_lease_of_a_draft_keeps_this_machines_processes_apart);
    tcase_add_test(tests, the_cache_has_the_steps_of_work_that_an_outage_has_stopped);
    tcase_add_test(tests, a_log_that_was_set_back_is_noticed_after_it_has_grown_again);
    tcase_add_loop_test(tests, a_catalog_that_was_set_back_is_noticed_after_it_has_grown_again, 0, 2);
    tcase_add_test(tests, a_running_program_goes_by_what_its_machine_has_seen);
    tcase_add_test(tests, no_new_state_begins_over_the_last_copy_of_one);
    tcase_add_test(tests, a_log_that_was_forgotten_is_not_taken_for_a_loss);
    tcase_add_loop_test(tests, a_damaged_log_with_later_entries_is_not_replaced_unasked, 0, 2);
    tcase_add_test(tests, a_later_copy_goes_over_an_earlier_one_that_was_put_back);
    tcase_add_test(tests, a_repair_that_was_cut_off_is_not_taken_for_later_work);
    tcase_add_loop_test(tests, a_catalog_that_lacks_later_deployments_is_not_put_back_unasked, 0, 2);
    tcase_add_test(tests, a_copy_that_the_catalog_lacks_is_kept_until_the_deployment_is_deleted);
    tcase_add_test(tests, a_deletion_removes_copies_also_when_the_catalog_has_dropped_its_row);
    tcase_add_loop_test(tests, nobody_leaves_unasked_with_a_copy_that_the_catalog_lacks, 0, 3);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
