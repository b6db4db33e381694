/* test_place.c - a directory, a host of ssh and a third party's place keep the promises of place.h */
#include <check.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "common/base/fs.h"
#include "common/base/text.h"
#include "core/base/error.h"
#include "operations/place/place.h"

#define ROOT "it's $HOME \\n" /* which no shell may interpret */
#define WRITERS 8

enum kind { DIRECTORY, SSH, JAR, ISOLATED_JAR, KINDS };

static char directory[] = "/tmp/memories-test-place-XXXXXX";
static memories_context *context;
static struct place *place;
static memories_error *error;
static struct place_request last;
static struct place_limits limits;

static void set_variable(const char *name, char *value)
{
    setenv(name, value, 1);
    free(value);
}

static void setup(void)
{
    AUTO_FREE char *build = realpath(getenv("builddir") ? getenv("builddir") : ".", NULL);
    AUTO_FREE char *source = realpath(getenv("srcdir") ? getenv("srcdir") : ".", NULL);
    AUTO_FREE char *ssh = text_format("%s/tests/unit/operations/place/ssh", source);
    ck_assert_int_eq(access(ssh, X_OK), 0);
    set_variable("PATH", text_format("%s/tests/unit/operations/place:%s", source, getenv("PATH")));
    set_variable("MEMORIES_LIBEXEC_DIR", text_format("%s/sdk", build));
    set_variable("MEMORIES_PLUGIN_PATH",
                 text_format("%s/plugins/providers/ssh/.libs:%s/tests/plugins/place/.libs", build, build));
    ck_assert_ptr_nonnull(mkdtemp(directory));
    ck_assert_int_eq(chdir(directory), 0);
    setenv("MEMORIES_STATE_DIR", directory, 1);
    ck_assert_ptr_nonnull(context = memories_context_new(NULL, NULL));
}

static void teardown(void)
{
    place_requests_clear(&last, 1);
    place_close(place);
    memories_error_free(error);
    memories_context_free(context);
    fs_remove_tree(directory, NULL);
}

static void open_at(const char *address)
{
    place_close(place);
    place = place_open(context, address, &error);
    ck_assert_msg(place, "%s", memories_error_text(error));
}

static void open_kind(enum kind kind)
{
    if (kind == ISOLATED_JAR)
        ck_assert_int_eq(memories_isolate_plugin(context, "jar", NULL), 0);
    open_at(kind == DIRECTORY ? "./" ROOT : kind == SSH ? "ssh://host/~/" ROOT : "jar://good");
}

static void assert_error(int code, const char *part)
{
    ck_assert_ptr_nonnull(error);
    AUTO_FREE char *text = memories_error_text(error);
    ck_assert_msg(memories_error_code(error) == code && strstr(text, part), "%d: %s", memories_error_code(error), text);
    ck_assert_ptr_null(strstr(text, "hunter2"));
    memories_error_free(STEAL(error));
}

/* text: the content, or the file. */
static enum place_outcome ask(enum place_verb verb, const char *name, const char *text)
{
    place_requests_clear(&last, 1);
    last = (struct place_request){
        .verb = verb, .name = name, .content = text, .content_bytes = text ? strlen(text) : 0, .file = text
    };
    ck_assert_ptr_null(error);
    place_send(place, &last, 1, limits, &error);
    return last.outcome;
}

static void must(enum place_verb verb, const char *name, const char *text)
{
    enum place_outcome outcome = ask(verb, name, text);
    ck_assert_msg(outcome == PLACE_DONE, "%s: %s", name, error ? memories_error_text(error) : "not done");
}

static void put_file(const char *path, const void *bytes, size_t count)
{
    ck_assert_int_eq(fs_replace(path, bytes, count, 0644, 0, NULL), 0);
}

static void assert_file(const char *path, const void *bytes, size_t count)
{
    size_t found_count;
    AUTO_FREE char *found = fs_read(AT_FDCWD, path, count, &found_count);
    ck_assert(found && found_count == count && !memcmp(found, bytes, count));
}

static mode_t mode_of(const char *path)
{
    struct stat info;
    return stat(path, &info) ? 0 : info.st_mode & 07777;
}

static void make_old(const char *path)
{
    const struct timespec times[2] = { { .tv_sec = 1000 }, { .tv_sec = 1000 } };
    ck_assert_int_eq(utimensat(AT_FDCWD, path, times, 0), 0);
}

/* ---- Addresses and names ---- */

START_TEST(addresses_have_one_form)
{
    static const char *const forms[][2] = {
        { "/srv//team/./", "/srv/team" },
        { "file:///srv/team", "/srv/team" },
        { "s3://bucket/", "s3://bucket" },
        { "s3://bucket//a/b/?region=x", "s3://bucket/a/b?region=x" },
        { "ssh://me@[fd00::1]:22/srv", "ssh://me@[fd00::1]:22/srv" },
    };
    for (size_t i = 0; i < ARRAY_COUNT(forms); i++) {
        AUTO_FREE char *normal = place_normal_address(forms[i][0], NULL);
        ck_assert_pstr_eq(normal, forms[i][1]);
    }
}
END_TEST

START_TEST(wrong_addresses_are_refused_without_their_secrets)
{
    static const char *const refusals[][2] = {
        { "", "neither a URL" },
        { "hunter2", "neither a URL" },
        { "s3:/bucket", "neither a URL" },
        { "file://host/team", "neither a URL" },
        { "//", "root directory" },
        { "s3:///team", "no bucket" },
        { "s3://bucket/../other", "\"..\"" },
        { "s3://bucket\n", "line break" },
        { "s3://id:hunter2/x@bucket", "password" },
        { "azblob://c/team?sv=1&sig=hunter2", "password" },
        { "s3://bucket/team?endpoint=https://id:hunter2@host", "password" },
        { "ssh://host", "ssh://[USER@]HOST" },
        { "ssh://-V/team", "ssh://[USER@]HOST" },
        { "ssh://a b/team", "ssh://[USER@]HOST" },
    };
    for (size_t i = 0; i < ARRAY_COUNT(refusals); i++) {
        ck_assert_ptr_null(place_open(context, refusals[i][0], &error));
        assert_error(MEMORIES_INVALID, refusals[i][1]);
    }
    ck_assert_ptr_null(place_open(context, "pot://team", &error));
    assert_error(MEMORIES_UNSUPPORTED, "ssh://, jar://, a directory");
}
END_TEST

START_TEST(names_stay_below_the_address)
{
    static const char *const names[] = { "", "../a", "a/../b", "/a", "a/", "a//b", ".a", "a b" };
    open_kind(DIRECTORY);
    for (size_t i = 0; i < ARRAY_COUNT(names); i++) {
        ask(PLACE_CREATE, names[i], "");
        assert_error(MEMORIES_INVALID, "not allowed");
    }
    ck_assert(!mode_of(ROOT));
}
END_TEST

/* ---- Every kind ---- */

START_TEST(an_object_is_created_once)
{
    open_kind(_i);
    ck_assert_int_eq(ask(PLACE_GET, "a/b/c", NULL), PLACE_ABSENT);
    must(PLACE_DELETE, "a/b/c", NULL);
    must(PLACE_CREATE, "a/b/c", "first");
    must(PLACE_CREATE, "a/b/c", "first");
    ck_assert_int_eq(ask(PLACE_CREATE, "a/b/c", "other"), PLACE_EXISTS);
    ck_assert_str_eq((char *)last.found, "first");
    must(PLACE_DELETE, "a/b/c", NULL);
    must(PLACE_CREATE, "a/b/c", "");
    ck_assert_int_eq(ask(PLACE_CREATE, "a/b/c", "other"), PLACE_EXISTS);
    ck_assert_str_eq((char *)last.found, "");
    must(PLACE_DELETE, "a/b/c", NULL);
    ck_assert_int_eq(place_probe(place, limits, &error), 0);
    ck_assert(_i >= JAR || !rmdir(ROOT));
}
END_TEST

static void *race(void *request)
{
    place_send(place, request, 1, limits, NULL);
    return NULL;
}

START_TEST(a_race_has_one_winner)
{
    struct place_request requests[WRITERS];
    pthread_t threads[WRITERS];
    open_kind(_i);
    for (size_t i = 0; i < WRITERS; i++) {
        requests[i] = (struct place_request){ .name = "log/a/1", .content = "12345678", .content_bytes = i + 1 };
        ck_assert_int_eq(pthread_create(&threads[i], NULL, race, &requests[i]), 0);
    }
    for (size_t i = 0; i < WRITERS; i++)
        pthread_join(threads[i], NULL);
    must(PLACE_GET, "log/a/1", NULL);
    for (size_t i = 0; i < WRITERS; i++)
        ck_assert_int_eq(requests[i].outcome, i + 1 == last.found_bytes ? PLACE_DONE : PLACE_EXISTS);
    place_requests_clear(requests, WRITERS);
}
END_TEST

START_TEST(listings_are_ordered_and_limited)
{
    static const char *const names[] = { "log/10", "log/9", "log/Z", "log/a-b", "log/a/b", "log/a0", "logs" };
    open_kind(_i);
    must(PLACE_LIST, "", NULL);
    ck_assert_uint_eq(last.object_count, 0);
    for (size_t i = ARRAY_COUNT(names); i--;)
        must(PLACE_CREATE, names[i], names[i]);
    struct place_request lists[] = { { .verb = PLACE_LIST, .name = "" },
                                     { .verb = PLACE_LIST, .name = "log/" },
                                     { .verb = PLACE_LIST, .name = "log/", .limit = 4 },
                                     { .verb = PLACE_LIST, .name = "none/" } };
    const size_t counts[] = { 7, 6, 4, 0 };
    ck_assert_int_eq(place_send(place, lists, ARRAY_COUNT(lists), limits, &error), 0);
    for (size_t i = 0; i < ARRAY_COUNT(lists); i++) {
        ck_assert_uint_eq(lists[i].object_count, counts[i]);
        for (size_t j = 0; j < counts[i]; j++) {
            ck_assert_str_eq(lists[i].objects[j].name, names[j]);
            ck_assert_int_eq(lists[i].objects[j].bytes, strlen(names[j]));
            ck_assert_int_le(lists[i].objects[j].modified_ms, lists[i].now_ms);
        }
    }
    place_requests_clear(lists, ARRAY_COUNT(lists));
}
END_TEST

static void transfer(size_t count)
{
    AUTO_FREE char *bytes = malloc(count + 1);
    arc4random_buf(bytes, count);
    put_file("up", bytes, count);
    must(PLACE_UPLOAD, "files/a", "up");
    must(PLACE_DOWNLOAD, "files/a", "down");
    assert_file("down", bytes, count);
}

START_TEST(a_listing_finds_one_object_among_many)
{
    static const char *const names[] = { "a", "b", "c", "d", "e", "e.more", "f" };
    open_kind(_i);
    for (size_t i = 0; i < ARRAY_COUNT(names); i++)
        must(PLACE_CREATE, names[i], names[i]);
    struct place_request lists[] = { { .verb = PLACE_LIST, .name = "", .only = "e.more" },
                                     { .verb = PLACE_LIST, .name = "", .only = "e." } };
    ck_assert_int_eq(place_send(place, lists, ARRAY_COUNT(lists), limits, &error), 0);
    ck_assert_uint_eq(lists[0].object_count, 1);
    ck_assert_int_eq(lists[0].objects[0].bytes, strlen("e.more"));
    ck_assert_uint_eq(lists[1].object_count, 0);
    place_requests_clear(lists, ARRAY_COUNT(lists));
}
END_TEST

START_TEST(files_go_up_and_down)
{
    open_kind(_i);
    ck_assert_int_eq(ask(PLACE_DOWNLOAD, "files/a", "down"), PLACE_ABSENT);
    transfer(PLACE_CONTENT_MAX + 5);
    ck_assert_int_eq(mode_of("down"), 0600);
    ask(PLACE_GET, "files/a", NULL);
    assert_error(MEMORIES_FAILED, "files/a");
    transfer(0);
    ask(PLACE_UPLOAD, "files/b", "missing");
    assert_error(MEMORIES_FAILED, "No such file");
    must(PLACE_DELETE, "files/a", NULL);
    ck_assert(_i >= JAR || !rmdir(ROOT));
}
END_TEST

/* ---- Directories, here and on a host ---- */

START_TEST(long_listings_have_only_objects)
{
    char path[64];
    open_kind(_i);
    must(PLACE_CREATE, "a/0000", "");
    for (int i = 1; i <= 1000; i++) {
        snprintf(path, sizeof path, ROOT "/a/%04d", i);
        ck_assert_int_eq(link(ROOT "/a/0000", path), 0);
    }
    put_file(ROOT "/a/foreign\nname", "", 0);
    put_file(ROOT "/a/.memories-draft-new", "", 0);
    put_file(ROOT "/a/.memories-draft-old", "", 0);
    make_old(ROOT "/a/.memories-draft-old");
    put_file(ROOT "/a/.draft-letter", "", 0);
    make_old(ROOT "/a/.draft-letter");
    make_old(ROOT "/a/0000");
    ck_assert_int_eq(mkfifo(ROOT "/a/pipe", 0600), 0);
    must(PLACE_LIST, "", NULL);
    ck_assert_uint_eq(last.object_count, 1001);
    ck_assert_str_eq(last.objects[1000].name, "a/1000");
    ck_assert_int_eq(last.objects[1000].modified_ms, 1000000);
    ck_assert(mode_of(ROOT "/a/.memories-draft-new") && !mode_of(ROOT "/a/.memories-draft-old"));
    ck_assert(mode_of(ROOT "/a/.draft-letter"));
    ck_assert_int_eq(ask(PLACE_GET, "a/pipe", NULL), PLACE_ABSENT);
    struct place_request beyond_first_page = { .verb = PLACE_LIST, .name = "", .only = "a/1000" };
    ck_assert_int_eq(place_send(place, &beyond_first_page, 1, limits, &error), 0);
    ck_assert_uint_eq(beyond_first_page.object_count, 1);
    place_requests_clear(&beyond_first_page, 1);
}
END_TEST

START_TEST(objects_have_the_permissions_of_the_directory)
{
    open_kind(_i);
    umask(022);
    must(PLACE_CREATE, "own/a", "");
    ck_assert(mode_of(ROOT) == 0700 && mode_of(ROOT "/own") == 0700 && mode_of(ROOT "/own/a") == 0600);
    chmod(ROOT, 02770);
    must(PLACE_CREATE, "shared/a", "");
    ck_assert(mode_of(ROOT "/shared") == 02770 && mode_of(ROOT "/shared/a") == 0660);
}
END_TEST

START_TEST(a_directory_that_is_away_is_not_empty)
{
    open_at(_i == SSH ? "ssh://host/~/disk/team" : "./disk/team");
    ask(PLACE_GET, "a", NULL);
    assert_error(MEMORIES_FAILED, "there is no directory");
    mkdir("disk", 0700);
    must(PLACE_CREATE, "a", "");
    must(PLACE_GET, "a", NULL);
    ck_assert_int_eq(rename("disk/team", "away"), 0);
    limits.timeout_ms = 300;
    ask(PLACE_CREATE, "b", "");
    assert_error(MEMORIES_TRANSIENT, "can't reach");
    ck_assert(!mode_of("disk/team"));
}
END_TEST

START_TEST(ssh_takes_the_home_directory_but_no_path_of_scp)
{
    open_at("ssh://me@host:22/~");
    must(PLACE_CREATE, "a", "");
    ck_assert(mode_of("a"));
    must(PLACE_DELETE, "a", NULL);
    ck_assert_ptr_null(place_open(context, "ssh://host:srv/team", &error));
    assert_error(MEMORIES_INVALID, "HOST[:PORT]/PATH");
}
END_TEST

START_TEST(a_probe_removes_what_a_killed_one_has_left)
{
    open_kind(DIRECTORY);
    must(PLACE_CREATE, PLACE_PROBE_PREFIX "new/0", "");
    must(PLACE_CREATE, PLACE_PROBE_PREFIX "old/0", "");
    must(PLACE_CREATE, "probe/theirs", "");
    make_old(ROOT "/" PLACE_PROBE_PREFIX "old/0");
    make_old(ROOT "/probe/theirs");
    ck_assert_int_eq(place_probe(place, limits, &error), 0);
    must(PLACE_LIST, "", NULL);
    ck_assert_uint_eq(last.object_count, 2);
    ck_assert(!mode_of(ROOT "/" PLACE_PROBE_PREFIX "old"));
}
END_TEST

START_TEST(ssh_takes_one_session_for_a_batch)
{
    struct place_request requests[65];
    char names[65][8];
    open_at("ssh://me@host:2222/~/team");
    for (int i = 0; i < 65; i++) {
        snprintf(names[i], sizeof names[i], "%02d", i);
        requests[i] = (struct place_request){ .name = names[i], .content = names[i], .content_bytes = 3 };
    }
    ck_assert_int_eq(place_send(place, requests, 65, limits, &error), 0);
    const char *sessions = "ssh://me@host:2222\nssh://me@host:2222\n";
    assert_file("sessions", sessions, strlen(sessions));
    assert_file("team/63", "63", 3);
    assert_file("team/64", "64", 3);
}
END_TEST

START_TEST(ssh_repeats_only_the_part_that_was_cut)
{
    struct stat sessions;
    setenv("LOSE_ANSWER", "2", 1);
    setenv("CUT_INPUT", "4", 1);
    setenv("CUT_OUTPUT", "7", 1);
    open_kind(SSH);
    transfer(10 << 20);
    ck_assert_int_eq(stat("sessions", &sessions), 0);
    ck_assert_int_eq(sessions.st_size, (3 + 3 + 3) * strlen("host\n"));
    setenv("CUT_INPUT", "10", 1);
    transfer(1 << 20);
    must(PLACE_DELETE, "files/a", NULL);
    ck_assert_int_eq(rmdir(ROOT), 0);
}
END_TEST

START_TEST(ssh_does_not_repeat_a_refused_login)
{
    open_at("ssh://stranger/team");
    ask(PLACE_GET, "a", NULL);
    assert_error(MEMORIES_DENIED, "`ssh stranger true`");
    assert_file("sessions", "stranger\n", 9);
}
END_TEST

/* ---- Providers ---- */

START_TEST(lost_answers_do_no_harm)
{
    open_at("jar://loses-answers");
    must(PLACE_CREATE, "a", "first");
    ck_assert_int_eq(ask(PLACE_CREATE, "a", "other"), PLACE_EXISTS);
}
END_TEST

START_TEST(failures_are_not_taken_for_absence)
{
    open_at("jar://is-missing");
    ck_assert_int_eq(ask(PLACE_GET, "a", NULL), PLACE_UNKNOWN);
    assert_error(MEMORIES_FAILED, "no such jar");
    setenv("JAR_ANSWER", "{\"results\": [{\"outcome\": \"unknown\", \"cause\": \"the lid is stuck\"}]}", 1);
    limits.timeout_ms = 300;
    ck_assert_int_eq(ask(PLACE_GET, "a", NULL), PLACE_UNKNOWN);
    assert_error(MEMORIES_TRANSIENT, "the lid is stuck");
    atomic_int cancelled = 1;
    limits.cancel = &cancelled;
    ask(PLACE_GET, "a", NULL);
    assert_error(MEMORIES_CANCELLED, "stopped");
}
END_TEST

START_TEST(wrong_answers_are_defects)
{
#define LISTED "{\"outcome\": \"done\", \"now_ms\": 1, \"objects\": "
    static const struct {
        enum place_verb verb;
        const char *result, *fault;
    } answers[] = {
        { PLACE_DELETE, "", "\"results\"" },
        { PLACE_DELETE, "null", "\"outcome\"" },
        { PLACE_CREATE, "{\"outcome\": \"absent\"}", "\"outcome\"" },
        { PLACE_CREATE, "{\"outcome\": \"exists\"}", "answered get" },
        { PLACE_GET, "{\"outcome\": \"done\"}", "base64" },
        { PLACE_GET, "{\"outcome\": \"done\", \"content\": \"?\"}", "base64" },
        { PLACE_LIST, "{\"outcome\": \"done\", \"objects\": []}", "now_ms" },
        { PLACE_LIST, LISTED "[{\"name\": \"b/1\"}]}", "prefix" },
        { PLACE_LIST, LISTED "[{\"name\": \"a/1\"}]}", "modified_ms" },
        { PLACE_LIST, LISTED "[], \"cursor\": \"again\"}", "never end" },
    };
    open_kind(JAR);
    for (size_t i = 0; i < ARRAY_COUNT(answers); i++) {
        set_variable("JAR_ANSWER", text_format("{\"results\": [%s]}", answers[i].result));
        ck_assert_int_eq(ask(answers[i].verb, answers[i].verb == PLACE_LIST ? "a/" : "a", ""), PLACE_UNKNOWN);
        assert_error(MEMORIES_INTERNAL, answers[i].fault);
    }
}
END_TEST

START_TEST(contents_may_exceed_one_document)
{
    struct place_request reads[6];
    AUTO_FREE char *zeros = calloc(1, PLACE_CONTENT_MAX);
    open_kind(JAR);
    put_file("up", zeros, PLACE_CONTENT_MAX);
    must(PLACE_UPLOAD, "a", "up");
    for (size_t i = 0; i < ARRAY_COUNT(reads); i++)
        reads[i] = (struct place_request){ .verb = PLACE_GET, .name = "a" };
    ck_assert_int_eq(place_send(place, reads, ARRAY_COUNT(reads), limits, &error), 0);
    ck_assert_uint_eq(reads[5].found_bytes, PLACE_CONTENT_MAX);
    place_requests_clear(reads, ARRAY_COUNT(reads));
}
END_TEST

START_TEST(a_probe_refuses_unfit_places)
{
    static const char *const habits[][2] = {
        { "jar://keeps-all", "was deleted" }, /* the only one in which objects are left */
        { "jar://overwrites", "\"create if absent\"" }, { "jar://lists-nothing", "not listed immediately" },
        { "jar://lists-backwards", "order" },           { "jar://counts-seconds", "clock" },
        { "jar://races", "for concurrent requests" },
    };
    for (size_t i = 0; i < ARRAY_COUNT(habits); i++) {
        open_at(habits[i][0]);
        place_probe(place, limits, &error);
        assert_error(MEMORIES_UNSUPPORTED, habits[i][1]);
        must(PLACE_LIST, "", NULL);
        ck_assert(!i || !last.object_count);
    }
}
END_TEST

START_TEST(traces_show_names_and_no_content)
{
    int fd = open("trace", O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
    ck_assert_int_eq(memories_trace_plugin(context, "jar", fd, NULL), 0);
    ck_assert_int_eq(memories_fault_plugin(context, "jar:objects:1:transient", NULL), 0);
    open_kind(_i);
    must(PLACE_CREATE, "log/1", "secret");
    must(PLACE_GET, "log/1", NULL);
    AUTO_FREE char *trace = fs_read(AT_FDCWD, "trace", 1 << 20, NULL);
    ck_assert(strstr(trace, "\"log/1\"") && !strstr(trace, "c2VjcmV0"));
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("place");
    TCase *tests = tcase_create("place");
    tcase_add_checked_fixture(tests, setup, teardown);
    tcase_set_timeout(tests, 240);
    tcase_add_test(tests, addresses_have_one_form);
    tcase_add_test(tests, wrong_addresses_are_refused_without_their_secrets);
    tcase_add_test(tests, names_stay_below_the_address);
    tcase_add_loop_test(tests, an_object_is_created_once, 0, KINDS);
    tcase_add_loop_test(tests, a_race_has_one_winner, 0, KINDS);
    tcase_add_loop_test(tests, listings_are_ordered_and_limited, 0, KINDS);
    tcase_add_loop_test(tests, a_listing_finds_one_object_among_many, 0, KINDS);
    tcase_add_loop_test(tests, files_go_up_and_down, 0, KINDS);
    tcase_add_loop_test(tests, long_listings_have_only_objects, 0, JAR);
    tcase_add_loop_test(tests, objects_have_the_permissions_of_the_directory, 0, JAR);
    tcase_add_loop_test(tests, a_directory_that_is_away_is_not_empty, 0, JAR);
    tcase_add_test(tests, ssh_takes_the_home_directory_but_no_path_of_scp);
    tcase_add_test(tests, a_probe_removes_what_a_killed_one_has_left);
    tcase_add_test(tests, ssh_takes_one_session_for_a_batch);
    tcase_add_test(tests, ssh_repeats_only_the_part_that_was_cut);
    tcase_add_test(tests, ssh_does_not_repeat_a_refused_login);
    tcase_add_test(tests, lost_answers_do_no_harm);
    tcase_add_test(tests, failures_are_not_taken_for_absence);
    tcase_add_test(tests, wrong_answers_are_defects);
    tcase_add_test(tests, contents_may_exceed_one_document);
    tcase_add_test(tests, a_probe_refuses_unfit_places);
    tcase_add_loop_test(tests, traces_show_names_and_no_content, JAR, KINDS);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
