/* fixture.h - a store in a temporary directory, and short ways to change and read it */
#ifndef TESTS_UNIT_SERVER_STORE_FIXTURE_H
#define TESTS_UNIT_SERVER_STORE_FIXTURE_H

#include <check.h>
#include <ftw.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "common/base/cleanup.h"
#include "server/store/private.h"

#define TIMEOUT_S 300

static char top[PATH_MAX];
static struct problem problem;

#define OK(call) ck_assert_msg(!(call), "%s: %s", #call, problem.message)
#define FAILS(call, expected_status, part)                                   \
    do {                                                                     \
        ck_assert_int_eq(call, expected_status);                             \
        ck_assert_msg(strstr(problem.message, part), "%s", problem.message); \
    } while (0)

/* A test is in a directory of its own. */
static inline void enter_directory(void)
{
    ck_assert(!chdir(top));
    char name[] = "test.XXXXXX";
    ck_assert(mkdtemp(name) && !chdir(name));
}

static inline int remove_entry(const char *path, const struct stat *status, int type, struct FTW *place)
{
    return remove(path);
}

static inline void remove_tree(const char *path)
{
    nftw(path, remove_entry, 8, FTW_DEPTH | FTW_PHYS);
}

static inline TCase *new_case(void)
{
    TCase *tests = tcase_create("all");
    tcase_add_checked_fixture(tests, enter_directory, NULL);
    tcase_set_timeout(tests, TIMEOUT_S);
    return tests;
}

static inline int run_case(const char *name, TCase *tests)
{
    const char *temporary = getenv("TMPDIR");
    char pattern[PATH_MAX];
    snprintf(pattern, sizeof pattern, "%s/memories-store.XXXXXX", temporary ? temporary : "/tmp");
    if (!mkdtemp(pattern) || !realpath(pattern, top))
        return 99;
    Suite *suite = suite_create(name);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    remove_tree(top);
    return failed != 0;
}

static inline struct store *open_store(const char *directory, enum store_role role)
{
    struct store *store;
    OK(store_open(directory, role, &store, &problem));
    return store;
}

static inline struct change writing(const char *id, const char *text)
{
    return (struct change){ { .space = DEFAULT_SPACE, .id = id, .text = text }, .expected = EXPECT_ANYTHING };
}

static inline struct change deleting(const char *id)
{
    return (struct change){ { .space = DEFAULT_SPACE, .id = id }, .is_deletion = true, .expected = EXPECT_ANYTHING };
}

static inline int change_one(struct store *store, struct change change)
{
    int64_t revision;
    return store_change(store, &change, 1, &revision, &problem);
}

/* Adds a line with all that a change has. */
static inline int describe_change(const struct change *change, void *lines, struct problem *unused)
{
    const struct note *note = &change->note;
    buffer_printf(lines, "%" PRId64 ".%" PRIu32 " %s/%s", note->revision, note->position, note->space, note->id);
    if (!change->is_deletion) {
        buffer_printf(lines, " '%s'", note->text);
        if (note->place)
            buffer_printf(lines, " %s", note->place);
        if (note->time)
            buffer_printf(lines, " %s %" PRId64 " %" PRId64, note->time, note->period.begins_us, note->period.ends_us);
        for (size_t i = 0; i < note->tag_count; i++)
            buffer_printf(lines, " %s%s=%s", note->tags[i].name, note->tags[i].is_listed ? "[]" : "",
                          note->tags[i].value);
        for (size_t i = 0; i < note->dimensions; i++)
            buffer_printf(lines, " %s%g", i ? "" : note->model, note->vector[i]);
    }
    buffer_add(lines, "\n");
    return 0;
}

static inline int describe_note(const struct note *note, void *lines, struct problem *unused)
{
    return describe_change(&(struct change){ .note = *note }, lines, unused);
}

static inline const char *text_of(const struct buffer *buffer)
{
    return buffer->data ? buffer->data : "";
}

static inline void expect_changes(struct store *store, const struct checkpoint *after, const char *expected)
{
    AUTO_BUFFER struct buffer lines = { 0 };
    struct checkpoint reached;
    OK(store_changes(store, NULL, after, SIZE_MAX, describe_change, &lines, &reached, &problem));
    ck_assert_str_eq(text_of(&lines), expected);
}

static inline void read_file(const char *path, struct buffer *content)
{
    FILE *file = fopen(path, "r");
    ck_assert_msg(file, "%s: %m", path);
    char block[8192];
    for (size_t count; (count = fread(block, 1, sizeof block, file));)
        buffer_add_bytes(content, block, count);
    fclose(file);
}

static inline void write_file(const char *path, const void *bytes, size_t count)
{
    FILE *file = fopen(path, "w");
    ck_assert_msg(file && (!count || fwrite(bytes, count, 1, file) == 1) && !fclose(file), "%s: %m", path);
}

/* xorshift64*: the same numbers on every machine. The state is not 0. */
static inline uint32_t random_below(uint64_t *state, uint32_t bound)
{
    *state ^= *state >> 12;
    *state ^= *state << 25;
    *state ^= *state >> 27;
    return (uint32_t)((*state * UINT64_C(0x2545f4914f6cdd1d)) >> 32) % bound;
}

#endif
