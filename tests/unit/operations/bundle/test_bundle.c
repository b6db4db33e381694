/* test_bundle.c - packing, ignore files, manifests, and bundles in backups, whole and damaged */
#include <check.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <openssl/sha.h>
#include <signal.h>
#include <string.h>
#include <sys/resource.h>

#include "common/base/buffer.h"
#include "common/base/hex.h"
#include "common/base/utf8.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "operations/archive/bundles.h"
#include "operations/archive/glance.h"
#include "operations/bundle/ignore.h"
#include "operations/bundle/pack.h"
#include "tests/unit/support/skip.h"
#include "tests/unit/support/valgrind.h"

#define SEED 20261226u
#define MIB ((size_t)1 << 20)
#define NOBODY 65534
#define SHA_OF_NOTHING "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"
#define SHA_OF_ABC "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"

static char directory[64];
static atomic_int cancel;
static char digest[BUNDLE_DIGEST_BYTES]; /* of the last bundle that was packed */

/* The test works in a directory that has app, and the state directories state and other. */
static void set_up(void)
{
    snprintf(directory, sizeof directory, "/tmp/memories-bundle.XXXXXX");
    ck_assert(mkdtemp(directory) && !chmod(directory, 0755) && !chdir(directory));
    umask(022);
    ck_assert(!mkdir("app", 0755) && !mkdir("state", 0700) && !mkdir("other", 0700));
    cancel = 0;
    srand(SEED);
}

static void tear_down(void)
{
    ck_assert_int_eq(directory_remove(directory, NULL), 0);
}

static void put_bytes(const char *path, const void *bytes, size_t count)
{
    ck_assert_int_eq(file_write(path, bytes, count, 0644, false, NULL), 0);
}

static void put(const char *path, const char *content)
{
    put_bytes(path, content, strlen(content));
}

static void digest_of(const void *bytes, size_t count, char text[BUNDLE_DIGEST_BYTES])
{
    unsigned char sum[SHA256_DIGEST_LENGTH];
    hex_write(SHA256(bytes, count, sum), sizeof sum, text);
}

static int pack_into(const char *state_dir, const char *path, bool keeps, memories_error **error)
{
    AUTO_MANIFEST struct manifest manifest = { 0 };
    struct intake *intake = keeps ? intake_open(state_dir, NULL) : NULL;
    ck_assert(intake || !keeps);
    int failed =
        pack_tree(&(struct tree){ path, true, state_dir, .cancel = &cancel }, intake, &manifest, digest, error);
    intake_close(intake);
    return failed;
}

static void pack(const char *path)
{
    AUTO_ERROR memories_error *error = NULL;
    ck_assert_msg(!pack_into("state", path, true, &error), "%s", memories_error_message(error));
}

static void expect_refusal(const char *path, int code, const char *message, const char *cause)
{
    AUTO_ERROR memories_error *error = NULL;
    ck_assert_int_eq(pack_into("state", path, false, &error), code);
    ck_assert_str_eq(memories_error_message(error), message);
    ck_assert_pstr_eq(memories_error_cause(error), cause);
}

static char *manifest_text(const char *state_dir)
{
    AUTO_FREE char *path = bundle_manifest_path(state_dir, digest);
    return file_read(path, MIB, NULL, NULL);
}

/* ---- Packing ---- */

static const char sample[] = "{\"bundle\":1}\n"
                             "[\"directory\",\"empty\"]\n"
                             "[\"directory\",\"lib\"]\n"
                             "[\"link\",\"lib.link\",\"/usr/bin/python3\"]\n"
                             "[\"file\",\"lib/a \\\"é\\\\\\u000a\",0,\"" SHA_OF_NOTHING "\"]\n"
                             "[\"file\",\"lib/app.py\",3,\"" SHA_OF_ABC "\"]\n"
                             "[\"program\",\"run\",3,\"" SHA_OF_ABC "\"]\n";

static void make_sample(void)
{
    ck_assert(!mkdir("app/lib", 0755) && !mkdir("app/empty", 0755) && !symlink("/usr/bin/python3", "app/lib.link"));
    put("app/run", "abc");
    put("app/lib/app.py", "abc");
    put("app/lib/a \"é\\\n", "");
    ck_assert_int_eq(chmod("app/run", 0700), 0);
}

START_TEST(the_manifest_is_that_of_the_documentation)
{
    char expected[BUNDLE_DIGEST_BYTES];
    struct stat info;
    make_sample();
    pack("app");
    AUTO_FREE char *text = manifest_text("state");
    ck_assert_pstr_eq(text, sample);
    digest_of(sample, strlen(sample), expected);
    ck_assert_str_eq(digest, expected);
    ck_assert(!stat("state/bundles/objects/" SHA_OF_ABC, &info) && (info.st_mode & 0777) == 0600);
    ck_assert(!stat("state/bundles", &info) && (info.st_mode & 0777) == 0700);

    ck_assert_int_eq(symlink("app/lib/app.py", "link"), 0);
    pack("link");
    AUTO_FREE char *single = manifest_text("state");
    ck_assert_pstr_eq(single, "{\"bundle\":1}\n[\"file\",\".\",3,\"" SHA_OF_ABC "\"]\n");
}
END_TEST

START_TEST(what_is_left_out_is_not_looked_at)
{
    static const char utf16[] = "\xFF\xFE*\0.\0p\0\r\0\n\0t\0m\0p\0/\0\r\0\n\0";
    ck_assert(!mkdir("app/.git", 0755) && !mkdir("app/tmp", 0755) && !mkdir("app/state", 0700));
    ck_assert(!mkfifo("app/tmp/pipe", 0600) && !mkfifo("app/\xFF.p", 0600));
    put("app/kept", "abc");
    put_bytes("app/" IGNORE_FILE, utf16, sizeof utf16 - 1);
    ck_assert_int_eq(pack_into("app/state", "app", true, NULL), 0);
    AUTO_FREE char *text = manifest_text("app/state");
    ck_assert_pstr_eq(text, "{\"bundle\":1}\n[\"file\",\"kept\",3,\"" SHA_OF_ABC "\"]\n");
}
END_TEST

START_TEST(backups_and_keys_are_left_out_unless_they_are_named)
{
    ck_assert(!mkdir("app/vault", 0700) && !mkdir("app/second", 0700));
    put("app/vault/.memories-backups", "");
    put("app/vault/sums", "abc");
    put("app/second/memories.key", "abc");
    put("app/second/memories.db", "abc");
    put("app/memories.key", "abc");
    put("app/by hand", "memories-backup 1 ");
    put("app/notes", "memories-backup is a command");
    put("app/" IGNORE_FILE, "!*\n/.*\n");
    pack("app");
    AUTO_FREE char *text = manifest_text("state");
    ck_assert_msg(strstr(text, "notes") && !strstr(text, "vault") && !strstr(text, "second") && !strstr(text, "key") &&
                      !strstr(text, "by hand"),
                  "%s", text);
    put("app/" IGNORE_FILE, "!by hand\n");
    pack("app");
    AUTO_FREE char *named = manifest_text("state");
    ck_assert_ptr_nonnull(strstr(named, "by hand"));
}
END_TEST

START_TEST(what_can_not_be_packed_is_named)
{
    expect_refusal("none", MEMORIES_INVALID, "can't read none", "No such file or directory");
    expect_refusal("/dev/null", MEMORIES_INVALID, "/dev/null is a device, not a file or a directory", NULL);
    expect_refusal("state", MEMORIES_INVALID,
                   "state is the state directory, which contains the keys of all deployments", NULL);
    ck_assert_int_eq(mkfifo("app/x", 0600), 0);
    expect_refusal("app", MEMORIES_INVALID, "app/x is a pipe, which can't be shipped to a node", NULL);
    ck_assert_int_eq(rename("app/x", "app/" IGNORE_FILE), 0);
    expect_refusal("app", MEMORIES_INVALID, "app/" IGNORE_FILE " is a pipe, not a file", NULL);
    put("app/" IGNORE_FILE, "caf\xE9");
    expect_refusal("app", MEMORIES_INVALID, IGNORE_FILE " is not text in UTF-8 or UTF-16", NULL);
    ck_assert(!unlink("app/" IGNORE_FILE) && !symlink("caf\xE9", "app/x"));
    expect_refusal("app", MEMORIES_INVALID, "the target of app/x is not UTF-8", NULL);
    ck_assert_int_eq(rename("app/x", "app/caf\xE9"), 0);
    expect_refusal("app", MEMORIES_INVALID, "the name of app/caf" UTF8_REPLACEMENT " is not UTF-8", NULL);
    ck_assert_int_eq(unlink("app/caf\xE9"), 0);

    put("app/x", "");
    ck_assert_int_eq(truncate("app/x", (off_t)MANIFEST_CONTENT_BYTES_MAX + 1), 0);
    expect_refusal("app", MEMORIES_INVALID, "app is too large to deploy", "there are more than 64 GiB");
    bool is_root = !geteuid();
    ck_assert(!truncate("app/x", 1) && !chmod("app/x", 0) && !(is_root && seteuid(NOBODY)));
    expect_refusal("app", MEMORIES_INVALID, "can't read app/x", "Permission denied");
    ck_assert(!(is_root && seteuid(0)));
    cancel = 1;
    expect_refusal("app", MEMORIES_CANCELLED, "cancelled while app was being packed", NULL);
}
END_TEST

START_TEST(a_manifest_has_limits)
{
    static char path[MANIFEST_PATH_BYTES_MAX + 2];
    const size_t lengths[] = { 1, MANIFEST_PATH_BYTES_MAX, MANIFEST_PATH_BYTES_MAX + 1 };
    const size_t line_bytes = MANIFEST_PATH_BYTES_MAX + strlen("[\"directory\",\"\"]\n");
    const size_t counts[] = { MANIFEST_ENTRIES_MAX, MANIFEST_BYTES_MAX / line_bytes, 0 };
    AUTO_MANIFEST struct manifest manifest = { 0 };
    memset(path, 'a', lengths[_i]);
    int failed = 0;
    while (!failed && manifest.count <= counts[_i])
        failed = manifest_add(&manifest, &(struct entry){ .path = path }, NULL);
    ck_assert_int_eq(failed, MEMORIES_INVALID);
    ck_assert_uint_eq(manifest.count, counts[_i]);
}
END_TEST

static void append_to_first(int signal_number)
{
    AUTO_FD int fd = open("app/a", O_WRONLY | O_APPEND);
    (void)signal_number;
    (void)!write(fd, "more", 4);
}

/* The kernel's notice that a file was read comes as a signal, and so before the packing goes on. */
START_TEST(a_file_that_changes_meanwhile_is_noticed)
{
    ck_assert_int_eq(mkdir("app/later", 0755), 0);
    put("app/a", "one");
    put("app/later/b", "two");
    AUTO_FD int watched = open("app/later", O_RDONLY | O_DIRECTORY);
    signal(SIGIO, append_to_first);
    if (skip_part_if(fcntl(watched, F_NOTIFY, DN_ACCESS | DN_MULTISHOT), "this kernel has no dnotify"))
        return;
    expect_refusal("app", MEMORIES_CONFLICT, "app/a changed while it was being packed", NULL);
}
END_TEST

static void expect_object(const char *state_dir, const char *bytes, size_t count)
{
    char sha256[BUNDLE_DIGEST_BYTES];
    size_t found_bytes = 0;
    digest_of(bytes, count, sha256);
    AUTO_FREE char *path = bundle_object_path(state_dir, sha256);
    AUTO_FREE char *found = file_read(path, count, &found_bytes, NULL);
    ck_assert(found && found_bytes == count && !memcmp(found, bytes, count));
}

START_TEST(a_large_file_is_written_only_if_it_is_new)
{
    const size_t count = 2 * MIB + 5, places[] = { 0, MIB + 1, count - 1, count - 2 };
    AUTO_FREE char *bytes = calloc(1, count);
    for (size_t i = 0; i < ARRAY_COUNT(places); i++) {
        bytes[places[i]]++;
        put_bytes("app/large", bytes, count);
        pack("app");
        expect_object("state", bytes, count);
    }
    struct rlimit former;
    signal(SIGXFSZ, SIG_IGN);
    put("app/small", "abc");
    ck_assert(!getrlimit(RLIMIT_FSIZE, &former) &&
              !setrlimit(RLIMIT_FSIZE, &(struct rlimit){ MIB / 2, former.rlim_max }));
    pack("app");
    /* Where it has to be written, this is like a full disk. */
    AUTO_ERROR memories_error *error = NULL;
    ck_assert_int_eq(pack_into("other", "app", true, &error), MEMORIES_FAILED);
    ck_assert_str_eq(memories_error_message(error), "can't store files in other/bundles");
    ck_assert(!rmdir("other/bundles/objects") && !rmdir("other/bundles/manifests") && !rmdir("other/bundles/incoming"));
    ck_assert_int_eq(setrlimit(RLIMIT_FSIZE, &former), 0);
}
END_TEST

/* ---- Ignore files ---- */

/* A path that ends with a slash is a directory. */
static const struct {
    const char *rules, *ignored, *kept;
} ignore_cases[] = {
    { "", "lib/.git/", ".github/" },
    { "!.git", IGNORE_FILE, ".git/" },
    { "*.pyc", "a/b/.c.pyc", "a.pyc.txt" },
    { "/build", "build", "lib/build" },
    { "build/", "lib/build/", "build" },
    { "doc/*.txt", "doc/a.txt", "doc/b/a.txt" },
    { "**/a/b", "a/b", "xa/b" },
    { "a/**/b", "a/x/y/b", "a/x/b/c" },
    { "a/**", "a/b/c", "a/" },
    { "*.log\n!keep.log", "a.log", "x/keep.log" },
    { "#a\n\\#b", "#b", "#a" },
    { "\\!a  ", "!a", "!a " },
    { "a\\ ", "a ", "a" },
    { "\xEF\xBB\xBF[!a-c]?\r\n", "dx", "bx" },
    { "*a*a*a*a*a*a*a*a*a*a*a*a*b", "aaaaaaaaaaaab",
      "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa" },
};

static bool is_ignored(const char *rules, const char *path)
{
    bool is_directory = path[strlen(path) - 1] == '/';
    AUTO_FREE char *name = strndup(path, strlen(path) - is_directory);
    struct ignore *ignore = ignore_parse(NULL, rules, strlen(rules), NULL);
    bool matches = ignore_matches(ignore, name, is_directory);
    ignore_free(ignore);
    return matches;
}

START_TEST(rules_are_those_of_git)
{
    for (size_t i = 0; i < ARRAY_COUNT(ignore_cases); i++)
        ck_assert_msg(is_ignored(ignore_cases[i].rules, ignore_cases[i].ignored) &&
                          !is_ignored(ignore_cases[i].rules, ignore_cases[i].kept),
                      "%s", ignore_cases[i].rules);
}
END_TEST

static char *random_text(const char *first, const char *const *pieces, size_t count, const char *last)
{
    struct buffer text = { 0 };
    buffer_add(&text, first);
    for (int i = rand() % 6; i > 0; i--)
        buffer_add(&text, pieces[(size_t)rand() % count]);
    buffer_add(&text, last);
    return buffer_take(&text);
}

/* Without two stars, a rule that begins with a slash means what it does to fnmatch. Any other must do no harm. */
START_TEST(random_rules_agree_with_fnmatch)
{
    static const char *const regular[] = { "a", "b", "*a", "?", "/b", "/*b", "[ab]", "[!a]", "[]a-b]", "\\a" };
    static const char *const names[] = { "a", "b", "]", "/a", "/b" };
    static const char *const odd[] = { "a", "*", "**", "/", "[", "]", "!", "-", "\\", " ", "\n", "#" };
    size_t matches = 0;
    for (int i = 0; i < 20000; i++) {
        AUTO_FREE char *rule = random_text("/a", regular, ARRAY_COUNT(regular), i % 2 ? "*" : "");
        AUTO_FREE char *path = random_text("a", names, ARRAY_COUNT(names), "");
        AUTO_FREE char *other = random_text("", odd, ARRAY_COUNT(odd), "");
        bool expected = !fnmatch(rule + 1, path, FNM_PATHNAME);
        if (is_ignored(rule, path) != expected)
            ck_abort_msg("%s and %s", rule, path);
        matches += expected;
        is_ignored(other, path);
    }
    ck_assert_uint_gt(matches, 500);
}
END_TEST

/* ---- Manifests that can't be trusted ---- */

/* Reads a text under its own digest. What is accepted must be written in the same way. */
static int read_text(const char *text, size_t count)
{
    char own[BUNDLE_DIGEST_BYTES], again[BUNDLE_DIGEST_BYTES];
    AUTO_MANIFEST struct manifest manifest = { 0 };
    FILE *file = fmemopen((char *)text, count, "r");
    digest_of(text, count, own);
    int failed = manifest_read(file, own, &manifest, NULL);
    fclose(file);
    if (!failed && (manifest_write(&manifest, NULL, again) || strcmp(again, own)))
        ck_abort_msg("accepted: %.*s", (int)count, text);
    return failed;
}

START_TEST(only_a_tree_is_read)
{
    static const char *const wrong[] = {
        "[\"directory\",\"..\"]",
        "[\"directory\",\"/etc\"]",
        "[\"directory\",\"\"]",
        "[\"directory\",\".\"]",
        "[\"directory\",\"a/b\"]",
        "[\"directory\",\"a\\u0000\"]",
        "[\"directory\",\"a\"]\n[\"directory\",\"a/..\"]",
        "[\"directory\",\"a\"]\n[\"directory\",\"a//b\"]",
        "[\"directory\",\"a\"]\n[\"link\",\"a\",\"/\"]",
        "[\"directory\",\"b\"]\n[\"directory\",\"a\"]",
        "[\"link\",\"a\",\"/etc\"]\n[\"directory\",\"a/b\"]",
        "[\"file\",\".\",3,\"" SHA_OF_ABC "\"]\n[\"directory\",\"a\"]",
        "[\"file\",\"a\",-1,\"" SHA_OF_ABC "\"]",
        "[\"file\",\"a\",68719476737,\"" SHA_OF_ABC "\"]",
        "[\"file\",\"a\",3,\"../../memories.key\"]",
        "[\"device\",\"a\"]",
    };
    for (size_t i = 0; i < ARRAY_COUNT(wrong); i++) {
        AUTO_FREE char *text = text_format("{\"bundle\":1}\n%s\n", wrong[i]);
        ck_assert_msg(read_text(text, strlen(text)) == MEMORIES_INVALID, "%s", wrong[i]);
    }
    ck_assert_int_eq(read_text(sample, strlen(sample)), 0);
    for (int i = 0; i < SAMPLE_SIZE(5000); i++) {
        static const char characters[] = "\"\\[],./\n0a \xFF";
        char text[sizeof sample];
        memcpy(text, sample, sizeof text);
        text[(size_t)rand() % strlen(sample)] = characters[(size_t)rand() % sizeof characters];
        read_text(text, i % 8 ? strlen(sample) : 1 + (size_t)rand() % strlen(sample));
    }
}
END_TEST

/* ---- In backups ---- */

#define DATA "the data"

static void write_backup(const char *passphrase, bool expects_damage)
{
    AUTO_JSON json_object *header = json_object_new_object();
    AUTO_FD int fd = open("backup", O_WRONLY | O_CREAT | O_TRUNC, 0600);
    bool is_damaged;
    ck_assert_int_eq(backup_bundles_list(header, "state", digest, NULL), 0);
    struct backup_writer *writer = backup_writer_new(fd, "backup", header, passphrase, SEALING_COST, NULL);
    ck_assert(!backup_bundles_write(writer, header, "state", &cancel, &is_damaged, NULL) &&
              !backup_writer_add(writer, DATA, strlen(DATA)) && !backup_writer_finish(writer, NULL));
    backup_writer_free(writer);
    ck_assert(is_damaged == expects_damage);
}

/* Takes the bundle into the other state directory, without a look at the digest of the whole file. */
static int read_backup(void)
{
    AUTO_BACKUP_FILE struct backup_file file = { .fd = -1 };
    AUTO_MANIFEST struct manifest manifest = { 0 };
    struct intake *intake = intake_open("other", NULL);
    int failed = backup_file_open(&file, "backup", "backup", NULL);
    if (!failed)
        failed = backup_bundles_read(&file, digest, intake, &cancel, &manifest, NULL);
    intake_close(intake);
    return failed;
}

START_TEST(the_data_are_found_behind_the_bundles)
{
    const char *passphrase = _i ? "words" : NULL;
    char expected[BUNDLE_DIGEST_BYTES];
    put("app/large", "");
    ck_assert_int_eq(truncate("app/large", 200000), 0);
    pack("app");
    write_backup(passphrase, false);
    AUTO_FD int fd = open("backup", O_RDONLY);
    AUTO_GLANCE struct glance glance;
    glance_take(&glance, fd, passphrase, NULL);
    digest_of(DATA, strlen(DATA), expected);
    ck_assert_str_eq(glance.digest, expected);
}
END_TEST

START_TEST(a_damaged_backup_adds_nothing)
{
    size_t count = 0;
    make_sample();
    pack("app");
    write_backup(NULL, false);
    AUTO_FREE char *content = file_read("backup", MIB, &count, NULL);
    size_t first = (size_t)(strstr(content, "\"bundles\"") - content);
    for (size_t at = first; at < count - strlen(DATA); at++) {
        char bit = (char)(1 << rand() % 8);
        content[at] ^= bit;
        put_bytes("backup", content, count);
        content[at] ^= bit;
        /* A bundle may claim more room than it needs. That is found by the digest of the file. */
        bool is_length = at > (size_t)(strstr(content, "\"bytes\":") - content) && content[at] >= '0' &&
                         content[at] <= '9' && at < (size_t)(strstr(content, "}]}") - content);
        if (!is_length)
            ck_assert_msg(read_backup(), "byte %zu, bit %d", at, bit);
    }
    ck_assert(!rmdir("other/bundles/objects") && !rmdir("other/bundles/manifests"));

    put_bytes("backup", content, count);
    ck_assert_int_eq(read_backup(), 0);
    AUTO_FREE char *text = manifest_text("other");
    ck_assert_pstr_eq(text, sample);
    expect_object("other", "abc", 3);
}
END_TEST

START_TEST(a_damaged_state_directory_is_noticed)
{
    make_sample();
    pack("app");
    put("state/bundles/objects/" SHA_OF_ABC, "abd");
    write_backup(NULL, true);
    ck_assert_int_eq(read_backup(), MEMORIES_INVALID);
    pack("app");
    expect_object("state", "abc", 3);

    AUTO_JSON json_object *header = json_object_new_object();
    ck_assert_int_eq(unlink("state/bundles/objects/" SHA_OF_ABC), 0);
    ck_assert(backup_bundles_list(header, "state", digest, NULL) && !json_get(header, "bundles"));
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("bundle");
    TCase *tests = tcase_create("bundle");
    tcase_set_timeout(tests, 120);
    tcase_add_checked_fixture(tests, set_up, tear_down);
    tcase_add_test(tests, the_manifest_is_that_of_the_documentation);
    tcase_add_test(tests, what_is_left_out_is_not_looked_at);
    tcase_add_test(tests, backups_and_keys_are_left_out_unless_they_are_named);
    tcase_add_test(tests, what_can_not_be_packed_is_named);
    tcase_add_loop_test(tests, a_manifest_has_limits, 0, 3);
    tcase_add_test(tests, a_file_that_changes_meanwhile_is_noticed);
    tcase_add_test(tests, a_large_file_is_written_only_if_it_is_new);
    tcase_add_test(tests, rules_are_those_of_git);
    tcase_add_test(tests, random_rules_agree_with_fnmatch);
    tcase_add_test(tests, only_a_tree_is_read);
    tcase_add_loop_test(tests, the_data_are_found_behind_the_bundles, 0, 2);
    tcase_add_test(tests, a_damaged_backup_adds_nothing);
    tcase_add_test(tests, a_damaged_state_directory_is_noticed);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
