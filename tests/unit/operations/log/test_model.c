/*
 * test_model.c - machines begin, append, compact, end and rekey at the same time, in an order that a seed decides
 *
 * Each is a thread, but one runs at a time. Before each request it may sleep while the others get far ahead. Answers
 * get lost, and requests arrive long after their sender has given up.
 *
 * The truth is simple, because the test forgets nothing: of the objects that ever had a name, the first one counts.
 */
#include <check.h>
#include <limits.h>
#include <openssl/sha.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdio.h>

#include "common/base/base64.h"
#include "common/base/json.h"
#include "core/base/error.h"
#include "operations/log/layout.h"
#include "operations/log/log.h"
#include "tests/unit/operations/log/fake_place.h"
#include "tests/unit/support/valgrind.h"

#define MACHINES 4
#define ACTIONS 50
#define LATE_MAX 8
#define PASSPHRASE "correct horse"

#define REQUIRE(condition) ((condition) ? (void)0 : ck_abort_msg("not so: %s", #condition))

static const char *const names[] = { "shop", "blog" };
static const struct place_limits limits;

/* The state of a log is the sum of its entries. */
struct replica {
    struct log log;
    struct log_position position;
    uint64_t sum;
};

static struct machine {
    pthread_t thread;
    sem_t turn;
    unsigned wakes_at; /* UINT_MAX when it has finished */
    struct team *team;
    struct replica replicas[ARRAY_COUNT(names)];
} machines[MACHINES], *running;

static unsigned seed, now;
static struct place_request late[LATE_MAX];
static json_object *first_hashes; /* {name of an object: hash} */
static json_object *sums;         /* {hash of an entry: the state after it} */
static json_object *promised;     /* {mark: the last entry that was confirmed; INT64_MAX once the log may have ended} */

static unsigned chance(unsigned count)
{
    return (unsigned)rand_r(&seed) % count;
}

static json_object *hash_new(const unsigned char *hash)
{
    AUTO_BUFFER struct buffer text = { 0 };
    base64_encode(&text, hash, LOG_HASH_BYTES, 0);
    return json_object_new_string(text.data);
}

/* ---- The network ---- */

static void pass_turn(void)
{
    running = machines;
    for (size_t i = 1; i < MACHINES; i++)
        if (machines[i].wakes_at < running->wakes_at)
            running = &machines[i];
    now = running->wakes_at;
    sem_post(&running->turn);
}

static void pause_machine(void)
{
    struct machine *self = running;
    self->wakes_at = now + chance(chance(20) ? 4 : 400);
    pass_turn();
    sem_wait(&self->turn);
}

static void arrive(struct place_request *request)
{
    unsigned char hash[LOG_HASH_BYTES];
    if (request->verb == PLACE_CREATE && !json_get(first_hashes, request->name))
        json_set(first_hashes, request->name, hash_new(SHA256(request->content, request->content_bytes, hash)));
    fake_serve(request);
}

/* A copy of the request arrives later, and an earlier one now. */
static void delay(struct place_request *slot, const struct place_request *request)
{
    if (slot->name)
        arrive(slot);
    free((char *)slot->name);
    free((char *)slot->content);
    *slot = (struct place_request){ 0 };
    if (!request || (request->verb != PLACE_CREATE && request->verb != PLACE_DELETE))
        return;
    *slot = *request;
    slot->name = strdup(request->name);
    if (request->content)
        slot->content = memcpy(malloc(request->content_bytes), request->content, request->content_bytes);
}

static bool serve(struct place_request *requests, size_t count)
{
    for (size_t i = 0, first = chance((unsigned)count); i < count; i++) {
        struct place_request *request = &requests[(first + i) % count];
        pause_machine();
        if (!chance(8))
            delay(&late[chance(LATE_MAX)], request);
        if (!chance(80))
            return false;
        arrive(request);
        if (request->verb == PLACE_CREATE && !chance(10)) {
            pause_machine();
            arrive(request);
        }
    }
    return chance(80);
}

/* ---- The machines ---- */

/* No race may look like damage, or like a wrong passphrase. */
static bool succeeds(int code, memories_error **error)
{
    if (code && code != MEMORIES_TRANSIENT && code != MEMORIES_CONFLICT && code != MEMORIES_BUSY &&
        code != MEMORIES_NOT_FOUND)
        ck_abort_msg("%s", memories_error_message(*error));
    memories_error_free(STEAL(*error));
    return !code;
}

static struct log_payload payload_of(const uint64_t *number)
{
    return (struct log_payload){ number, sizeof *number };
}

static void check_sum(const struct replica *replica)
{
    AUTO_JSON json_object *hash = hash_new(replica->position.hash);
    const char *key = json_object_get_string(hash);
    REQUIRE(json_get_int(sums, key, (int64_t)replica->sum) == (int64_t)replica->sum);
    json_set_int(sums, key, (int64_t)replica->sum);
}

static void check_counts(const struct replica *replica)
{
    AUTO_JSON json_object *hash = hash_new(replica->position.hash);
    struct object_name name = layout_record(&replica->log, replica->position.number, LAYOUT_ENTRY);
    REQUIRE(json_equal(hash, json_get(first_hashes, name.text)));
    check_sum(replica);
    if (json_get_int(promised, replica->log.mark, 0) < replica->position.number)
        json_set_int(promised, replica->log.mark, replica->position.number);
}

/* Whether the log is live. */
static bool catch_up(struct replica *replica, const struct place_request *preview)
{
    memories_error *error = NULL;
    struct log_read read = { .log = replica->log, .from = replica->position };
    int64_t least = json_get_int(promised, replica->log.mark, 0);
    bool is_read = succeeds(log_read(&read, 1, preview, limits, &error), &error) &&
                   (!read.error || succeeds(memories_error_code(read.error), &read.error));
    REQUIRE(!is_read || preview || least == INT64_MAX || read.head.number >= least);
    for (size_t i = 0; is_read && i < read.entry_count; i++) {
        replica->sum = (read.entries[i].is_whole ? 0 : replica->sum) + *(const uint64_t *)read.entries[i].payload.bytes;
        replica->position = read.entries[i].position;
        check_sum(replica);
    }
    bool is_live = is_read && read.end == LOG_LIVE;
    log_reads_clear(&read, 1);
    return is_live;
}

static void begin(struct team *team, const char *name, struct replica *replica)
{
    memories_error *error = NULL;
    char id[16];
    snprintf(id, sizeof id, "id-%u", chance(1000000));
    *replica = (struct replica){ .sum = chance(1000000) };
    REQUIRE(log_new(team, id, name, &replica->log, NULL) == 0);
    if (succeeds(log_begin(&replica->log, &replica->position, payload_of(&replica->sum), limits, &error), &error))
        check_counts(replica);
}

static void append(struct replica *replica, bool compacts)
{
    memories_error *error = NULL;
    uint64_t more = chance(1000000);
    if (!succeeds(log_append(&replica->log, &replica->position, payload_of(&more), 0, limits, &error), &error))
        return;
    replica->sum += more;
    check_counts(replica);
    if (compacts)
        succeeds(log_compact(&replica->log, &replica->position, payload_of(&replica->sum), limits, &error), &error);
}

static void end(struct replica *replica)
{
    memories_error *error = NULL;
    json_set_int(promised, replica->log.mark, INT64_MAX);
    int code = log_end(&replica->log, &replica->position, LOG_DELETED, payload_of(&replica->sum), 0, limits, &error);
    if (succeeds(code, &error))
        check_counts(replica);
}

static bool rekey(struct machine *self)
{
    memories_error *error = NULL;
    if (!succeeds(team_rekey_begin(self->team, PASSPHRASE, limits, &error), &error))
        return false;
    for (size_t i = 0; i < ARRAY_COUNT(names); i++)
        if (team_find(self->team, names[i], &self->replicas[i].log) && catch_up(&self->replicas[i], NULL))
            append(&self->replicas[i], true);
    return succeeds(team_rekey_end(self->team, limits, &error), &error);
}

static void act(struct machine *self)
{
    memories_error *error = NULL;
    unsigned which = chance(ARRAY_COUNT(names));
    struct replica *replica = &self->replicas[which];
    struct place_request preview;
    if (!succeeds(team_refresh(self->team, names[which], &preview, limits, &error), &error)) {
        if (team_version(self->team) == 0)
            succeeds(team_create(self->team, limits, &error), &error);
    } else if (!chance(20)) {
        rekey(self);
    } else if (!team_find(self->team, names[which], &replica->log) || !catch_up(replica, chance(2) ? &preview : NULL)) {
        begin(self->team, names[which], replica);
    } else if (!chance(12)) {
        end(replica);
    } else {
        for (unsigned count = 1 + chance(3); count > 0; count--)
            append(replica, !chance(3));
    }
    place_requests_clear(&preview, 1);
}

static void *work(void *machine)
{
    struct machine *self = machine;
    sem_wait(&self->turn);
    for (int i = 0; i < ACTIONS; i++)
        act(self);
    self->wakes_at = UINT_MAX;
    pass_turn();
    return NULL;
}

/* ---- Afterwards ---- */

static bool serve_well(struct place_request *requests, size_t count)
{
    for (size_t i = 0; i < count; i++)
        arrive(&requests[i]);
    return true;
}

/* Returns the number of live logs. */
static size_t check_promises(struct machine *self)
{
    REQUIRE(team_refresh(self->team, NULL, NULL, limits, NULL) == 0);
    AUTO_JSON json_object *live = json_object_new_array();
    for (size_t i = 0; i < ARRAY_COUNT(names); i++) {
        struct replica *replica = &self->replicas[i];
        if (team_find(self->team, names[i], &replica->log) && catch_up(replica, NULL)) {
            check_counts(replica);
            json_add_string(live, replica->log.mark);
        }
    }
    json_each_member(promised, mark, number)
        REQUIRE(json_object_get_int64(number) == INT64_MAX || json_has_string(live, mark));
    return json_count(live);
}

START_TEST(what_was_confirmed_counts_and_nothing_stays_behind)
{
    seed = (unsigned)_i;
    AUTO_JSON json_object *truth = json_object_new_array();
    first_hashes = json_add_new_object(truth);
    sums = json_add_new_object(truth);
    promised = json_add_new_object(truth);
    fake.serve = serve;
    for (size_t i = 0; i < MACHINES; i++) {
        machines[i] = (struct machine){ .team = team_open(&fake, NULL, PASSPHRASE, NULL) };
        sem_init(&machines[i].turn, 0, 0);
        ck_assert_int_eq(pthread_create(&machines[i].thread, NULL, work, &machines[i]), 0);
    }
    pass_turn();
    for (size_t i = 0; i < MACHINES; i++)
        pthread_join(machines[i].thread, NULL);
    for (size_t i = 0; i < LATE_MAX; i++)
        delay(&late[i], NULL);

    fake.serve = serve_well;
    ck_assert_int_gt(json_object_object_length(sums), ACTIONS);
    for (size_t i = 0; i < MACHINES; i++) {
        check_promises(&machines[i]);
        team_close(machines[i].team);
    }
    struct machine newcomer = { .team = team_open(&fake, NULL, PASSPHRASE, NULL) };
    ck_assert(rekey(&newcomer));
    size_t live = check_promises(&newcomer);
    ck_assert_uint_eq(fake.count, 1 + 2 * live);
    team_close(newcomer.team);
    fake_reset();
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("model");
    TCase *tests = tcase_create("model");
    tcase_set_timeout(tests, 120);
    tcase_add_loop_test(tests, what_was_confirmed_counts_and_nothing_stays_behind, 0,
                        text_of_variable("MEMORIES_TEST_EXHAUSTIVE") ? 1500 : SAMPLE_SIZE(40));
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
