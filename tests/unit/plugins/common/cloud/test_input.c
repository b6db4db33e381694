/* test_input.c - keys of ssh, names of clouds and files with tokens are read as they were meant */
#include <check.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/credentials/setting.h"
#include "plugins/common/cloud/names.h"
#include "plugins/common/cloud/prepare/logins.h"
#include "tests/unit/support/fake_host.h"

/* Of ssh-keygen. */
#define ED25519 "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIEMfDNW3aSmOYD6eTtT565qryzglGIegnKZ2MR82v1G5"
#define ECDSA                                                                                              \
    "ecdsa-sha2-nistp256 AAAAE2VjZHNhLXNoYTItbmlzdHAyNTYAAAAIbmlzdHAyNTYAAABBBBo90wMpNF670bfwHWqyNLCUkyOK" \
    "svP6IrbMDmiplZCaJp9TECN8Uk0UiL4ayn1kfy+PbZ/pF5YoQADZJQdoay0="
#define RSA_1024                                                                                           \
    "ssh-rsa AAAAB3NzaC1yc2EAAAADAQABAAAAgQDIxmso6lGnvTQtq/cAPSz/hzbWvxAj6/pzIGWcvZ1wHuxqod91EglZuh7KI+j3" \
    "I4/uAlV5S8z1UfnkedXZJAFvbE6JhWVl1xhxE0ElSs82PUEhKxo2k5SLsdKhLgaIjqY9OFpfXtGIOTKBYQVbk4a9FHIM/Eu8rhwz" \
    "G1qbM/ZD2w=="

static struct memories_call *call;

static void set_up(void)
{
    fake_host_reset();
    call = fake_call_new();
    ck_assert_int_eq(plugin_init(fake_host(), call), MEMORIES_OK);
}

static void tear_down(void)
{
    fake_call_free(call);
}

static const char *const keys[] = { ED25519, ECDSA, RSA_1024 };

START_TEST(a_key_is_taken_only_whole)
{
    struct public_key key;
    ck_assert_ptr_null(public_key_read(call, keys[_i], &key));
    ck_assert_uint_eq(key.bits, strcmp(key.type, "ssh-rsa") ? 0 : 1024);
    for (int length = 0; keys[_i][length]; length++)
        ck_assert_ptr_nonnull(public_key_read(call, plugin_format(call, "%.*s me", length, keys[_i]), &key));
    unsigned seed = 1;
    for (int round = 0; round < 500; round++) {
        size_t length = strlen(keys[_i]), at = (size_t)rand_r(&seed) % length, lost = 1 + (size_t)rand_r(&seed) % 8;
        const char *rest = keys[_i] + (at + lost < length ? at + lost : length);
        ck_assert_ptr_nonnull(public_key_read(call, plugin_format(call, "%.*s%s", (int)at, keys[_i], rest), &key));
    }
}
END_TEST

static const struct {
    const char *item, *earlier; /* the choices of a deployment that exists */
    const char *chosen;         /* NULL: it is refused */
    size_t notes;
} logins[] = {
    { "\xEF\xBB\xBF ann: " ED25519 " a b\r\n", NULL, "ann:" ED25519 " a b", 0 },
    { ED25519, NULL, NULL, 0 },
    { "ann:" ED25519 "\nben:" ED25519, NULL, NULL, 0 },
    { "ann:ssh-ed25519 AAAA", NULL, NULL, 0 },
    { "ann:ssh-ed25519 AAAA", "{\"ssh_keys\": []}", NULL, 0 },
    { "ann:ssh-ed25519 AAAA", "{\"ssh_keys\": [\"ann:ssh-ed25519 AAAA\"]}", "ann:ssh-ed25519 AAAA", 1 },
    { "ann:ssh-ed25519 AAAA", "{}", "ann:ssh-ed25519 AAAA", 1 },
    { "ann:" ED25519 " a ", "{}", "ann:" ED25519 " a ", 0 },
    { "ann:" ED25519 " a\n", "{}", "ann:" ED25519 " a", 0 },
};

START_TEST(new_keys_are_read_and_those_of_nodes_stay)
{
    AUTO_JSON json_object *config = json_object_new_object();
    AUTO_JSON json_object *earlier = logins[_i].earlier ? json_tokener_parse(logins[_i].earlier) : NULL;
    AUTO_JSON json_object *choices = json_object_new_object();
    AUTO_JSON json_object *notes = json_object_new_array();
    ck_assert_int_eq(json_add_string(json_set_new_array(config, "ssh_keys"), logins[_i].item), 0);
    struct cloud cloud = { .config = config };
    struct preparation preparation = {
        .cloud = &cloud, .call = call, .earlier = earlier, .choices = choices, .notes = notes
    };
    int32_t code = logins_choose(&preparation, &(struct login_rules){ .has_users = true });
    ck_assert_int_eq(code, logins[_i].chosen ? MEMORIES_OK : MEMORIES_INVALID);
    if (logins[_i].chosen)
        ck_assert_str_eq(json_object_get_string(json_at(logins_chosen(choices, config), 0)), logins[_i].chosen);
    ck_assert_uint_eq(json_count(notes), logins[_i].notes);
}
END_TEST

START_TEST(names_get_the_form_of_the_api)
{
    static const struct spelling spellings[] = {
        { "region", name_without_spaces }, { "zone", name_without_path }, { "image", name_without_host }, { NULL, NULL }
    };
    AUTO_JSON json_object *spec =
        json_tokener_parse("{\"network\": {\"placement\": {\"region\": \"West US 2\"}}, \"nodes\": [{\"machine\": {"
                           "\"zone\": \"projects/p/zones/US-west1-a\", \"image\": "
                           "\"https://g.example/v1/projects/p/global/images/i\"}}]}");
    ck_assert_int_eq(names_respell_spec(call, NULL, "Cirrus", spec), MEMORIES_INVALID);
    ck_assert_int_eq(names_respell_spec(call, spellings, "Cirrus", spec), MEMORIES_OK);
    json_object *machine = json_get(json_at(json_get(spec, "nodes"), 0), "machine");
    ck_assert_str_eq(json_get_string(json_get(json_get(spec, "network"), "placement"), "region"), "westus2");
    ck_assert_str_eq(json_get_string(machine, "zone"), "us-west1-a");
    ck_assert_str_eq(json_get_string(machine, "image"), "projects/p/global/images/i");
}
END_TEST

static int32_t read_token(const char *bytes, size_t count, char **token)
{
    AUTO_FD int fd = memfd_create("token", MFD_CLOEXEC);
    ck_assert_int_eq(write(fd, bytes, count), (ssize_t)count);
    const struct setting path = { plugin_format(call, "/proc/self/fd/%d", fd), "TOKEN_FILE" };
    return setting_read_token(call, "the token in", path, token);
}

START_TEST(a_token_is_read_as_powershell_saves_it)
{
    static const char saved[] = "\xFF\xFEo\0k\0\r\0\n\0";
    AUTO_FREE char *token = NULL;
    AUTO_FREE char *unmarked = NULL;
    ck_assert_int_eq(read_token(saved, sizeof saved - 1, &token), MEMORIES_OK);
    ck_assert_str_eq(token, "ok");
    ck_assert_int_eq(read_token(saved + 2, sizeof saved - 3, &unmarked), MEMORIES_INVALID);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("cloud input");
    TCase *tests = tcase_create("input");
    tcase_set_timeout(tests, 60);
    tcase_add_checked_fixture(tests, set_up, tear_down);
    tcase_add_loop_test(tests, a_key_is_taken_only_whole, 0, (int)ARRAY_COUNT(keys));
    tcase_add_loop_test(tests, new_keys_are_read_and_those_of_nodes_stay, 0, (int)ARRAY_COUNT(logins));
    tcase_add_test(tests, names_get_the_form_of_the_api);
    tcase_add_test(tests, a_token_is_read_as_powershell_saves_it);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
