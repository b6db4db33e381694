/* test_tokens.c - files of tokens, and the header Authorization */
#include <check.h>
#include <nettle/base64.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/service/http/tokens.h"

/* SHA-256 of "abc" (FIPS 180-2) and of nothing */
#define ABC "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"
#define NOTHING "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"

static const struct {
    const char *text, *message;
} wrong[] = {
    { "a read", "line 1: expected NAME RIGHT" },
    { "a read * " ABC " more", "line 1: expected NAME RIGHT" },
    { "# first\na none *", "line 2: expected the access right" },
    { "a read a/b", "line 1: expected * (all spaces) or the name of one space" },
    { "a replicate anna", "line 1: the access right \"replicate\" applies to all spaces" },
    { "a read * " ABC "0", "line 1: expected a SHA-256" },
    { "a read *\na write *", "line 2: a token named \"a\" already exists" },
    { "a read *", "the token \"a\" has no hash" },
    { "a read * " ABC "\nb write * " ABC, "the tokens \"a\" and \"b\" have the same hash" },
};

START_TEST(a_wrong_line_is_named)
{
    struct tokens tokens = { 0 };
    struct problem problem;
    ck_assert(tokens_parse(&tokens, wrong[_i].text, &problem) || tokens_check(&tokens, &problem));
    ck_assert_msg(!strncmp(problem.message, wrong[_i].message, strlen(wrong[_i].message)), "%s", problem.message);
    tokens_clear(&tokens);
}
END_TEST

/* The second is what an unset variable in a script gives. */
START_TEST(a_hash_in_the_line_wins_and_no_empty_token_counts)
{
    struct tokens tokens = { 0 };
    struct problem problem;
    ck_assert_int_eq(tokens_parse(&tokens, "a read anna " ABC "\nb write *", &problem), 0);
    ck_assert_int_eq(tokens_parse_digests(&tokens, NOTHING " a\n" NOTHING " b\n", &problem), 0);
    ck_assert_int_eq(tokens_add_secret(&tokens, "again", "abc", &problem), 0);
    ck_assert_ptr_eq(tokens_find(&tokens, "Bearer abc"), &tokens.items[0]);
    ck_assert_ptr_null(tokens_find(&tokens, "Bearer "));
    ck_assert_ptr_null(tokens_find(&tokens, "Basic Og=="));
    tokens_clear(&tokens);
}
END_TEST

START_TEST(any_secret_is_found_by_both_schemes_and_no_other)
{
    unsigned seed = 31;
    for (int round = 0; round < 500; round++) {
        struct tokens tokens = { 0 };
        struct problem problem;
        char credentials[128] = "user:", *secret = credentials + strlen(credentials), header[256] = "Basic ";
        size_t length = 1 + (size_t)rand_r(&seed) % 100;
        for (size_t i = 0; i < length; i++)
            secret[i] = (char)('!' + rand_r(&seed) % 94);
        ck_assert_int_eq(tokens_add_secret(&tokens, "a", secret, &problem), 0);
        base64_encode_raw(header + strlen(header), strlen(credentials), (const uint8_t *)credentials);
        ck_assert_ptr_eq(tokens_find(&tokens, header), tokens.items);
        snprintf(header, sizeof header, "Bearer %s", secret);
        ck_assert_ptr_eq(tokens_find(&tokens, header), tokens.items);
        header[strlen("Bearer ") + (size_t)rand_r(&seed) % length] ^= 1;
        ck_assert_ptr_null(tokens_find(&tokens, header));
        tokens_clear(&tokens);
    }
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("tokens");
    TCase *cases = tcase_create("tokens");
    tcase_set_timeout(cases, 60);
    tcase_add_loop_test(cases, a_wrong_line_is_named, 0, (int)(sizeof wrong / sizeof wrong[0]));
    tcase_add_test(cases, a_hash_in_the_line_wins_and_no_empty_token_counts);
    tcase_add_test(cases, any_secret_is_found_by_both_schemes_and_no_other);
    suite_add_tcase(suite, cases);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
