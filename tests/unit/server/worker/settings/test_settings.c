/* test_settings.c - the worker's settings are read with their defaults, and a mistake is named by its key */
#include <check.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>

#include "common/base/cleanup.h"
#include "server/worker/settings/settings.h"

#define MODEL "'name':'m','url':'https://models.example/v1'"

static struct settings settings;
static struct problem problem;

/* Each ' of the text stands for ". */
static int read_text(const char *text)
{
    AUTO_FD int fd = memfd_create("settings", 0);
    char path[32];
    snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
    AUTO_FREE char *json = strdup(text);
    for (char *at = json; (at = strchr(at, '\''));)
        *at = '"';
    dprintf(fd, "%s", json);
    settings_clear(&settings);
    return settings_read(path, &settings, &problem);
}

static const char good[] = "{'sources':[{'name':'s-2','kind':'stac','url':'https://stac.example/v1','own':1,"
                           "'assets_from':['https://files.example/a/'],'allow_addresses':['10.0.0.0/8']}],"
                           "'models':[{'name':'m','url':'https://models.example/v1//'},"
                           "{'name':'e','url':'http://localhost:1','use':'embeddings','model':'x','dimensions':8}]}";

START_TEST(defaults_are_filled_in)
{
    ck_assert_msg(!read_text(good), "%s", problem.message);
    ck_assert_int_eq(settings.cache_bytes, 64 << 20);
    const struct source_settings *source = settings.sources;
    ck_assert_uint_eq(source->reach.prefix_count, 2);
    ck_assert_str_eq(source->reach.prefixes[1], "https://files.example/a/");
    ck_assert_str_eq(source->reach.addresses[0], "10.0.0.0/8");
    ck_assert_ptr_null(source->title);
    ck_assert_uint_eq(settings.model_count, 2);
    const struct model_settings *models = settings.models;
    ck_assert_str_eq(models[0].url, "https://models.example/v1");
    ck_assert_str_eq(models[0].upstream, "m");
    ck_assert(models[0].use == MODEL_CHAT && !models[0].key && !models[0].dimensions);
    ck_assert(models[1].use == MODEL_EMBEDDINGS && models[1].dimensions == 8);
    ck_assert_str_eq(models[1].upstream, "x");
    settings_clear(&settings);
}
END_TEST

START_TEST(a_mistake_is_named)
{
    static const char *const cases[][2] = {
        { "", "" },
        { "[]", "" },
        { "{'sources':{}}", "sources" },
        { "{'sources':[null]}", "sources[0]" },
        { "{'sources':[{'kind':'stac'}]}", "sources[0].name" },
        { "{'sources':[{'name':'-a','kind':'stac'}]}", "sources[0].name" },
        { "{'sources':[{'name':'a/b','kind':'stac'}]}", "sources[0].name" },
        { "{'sources':[{'name':'a'}]}", "sources[0].kind" },
        { "{'sources':[{'name':'a','kind':'stac','assets_from':[1]}]}", "sources[0].assets_from" },
        { "{'models':[{'name':'m'}]}", "models[0].url" },
        { "{'models':[{" MODEL ",'use':'vision'}]}", "models[0].use" },
        { "{'models':[{" MODEL ",'dimensions':0}]}", "models[0].dimensions" },
        { "{'models':[{" MODEL ",'key_file':'/dev/null'}]}", "models[0].key_file" },
        { "{'cache_mib':99999999999999999999}", "cache_mib" },
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        ck_assert_msg(read_text(cases[i][0]), "%s is taken", cases[i][0]);
        ck_assert_str_eq(problem.where, cases[i][1]);
    }
    ck_assert(read_text("{'models':[{'name':'m','url':'file:///m'}]}"));
    settings_clear(&settings);
}
END_TEST

START_TEST(damaged_settings_are_whole_or_refused)
{
    static const char bytes[] = "'{}[],:1a/";
    unsigned seed = 1;
    for (int round = 0; round < 500; round++) {
        char text[sizeof good];
        memcpy(text, good, sizeof good);
        size_t at = (size_t)rand_r(&seed) % strlen(good);
        text[at] = bytes[(size_t)rand_r(&seed) % strlen(bytes)];
        if (read_text(text))
            continue;
        for (size_t i = 0; i < settings.source_count; i++)
            ck_assert(*settings.sources[i].name && *settings.sources[i].kind);
        for (size_t i = 0; i < settings.model_count; i++)
            ck_assert(*settings.models[i].name && *settings.models[i].url && *settings.models[i].upstream);
    }
    settings_clear(&settings);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("settings");
    TCase *tests = tcase_create("settings");
    tcase_add_test(tests, defaults_are_filled_in);
    tcase_add_test(tests, a_mistake_is_named);
    tcase_add_test(tests, damaged_settings_are_whole_or_refused);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
