/*
 * test_ini.c - the AWS tools' files give the same to ini.c as to botocore, AWS's own client
 *
 * Skipped where botocore is not installed; what is known of the format is in test_settings.c as well.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/credentials/setting.h"
#include "tests/unit/plugins/providers/aws/aws_fixture.h"
#include "tests/unit/support/skip.h"

static const char *const files[] = {
    "[default]\naws_access_key_id = A\naws_secret_access_key=B=/+\n[profile dev]\nregion : us-west-2\n",
    "[default]\n    region = us-west-2\n    output = json\n",
    "[default]\n\tregion = us-west-2\n\toutput\t=\tjson\n",
    "  [default]\n  region = us-west-2\n  [profile dev]\n  role_arn = arn:aws:iam::1:role/r\n  source_profile = "
    "default\n",
    "[profile dev]\n  role_arn = arn:aws:iam::1:role/r\n  source_profile = default\n  external_id = a:b=c\n",
    "[default]\ns3 =\n  Max_Queue = 10\n  endpoint_url = http://a/?b=c\n\n  # a comment\n  "
    "addressing_style=path\nregion = a\n",
    "[default]\n  s3 =\n    max_queue = 10\n  region = a\n  s3api =\n\n    a = b\n",
    "[default]\n\ts3 =\n\t\tmax_queue = 10\n\tregion = a\n",
    "[services mine]\nec2 =\n  endpoint_url = http://127.0.0.1:1\n[profile dev]\nservices = mine\n",
    "[default]\ntext = one\n  two\n\n    three  \n\nregion = a\n",
    "[default]\n    region = a\n  output = json\n    text\n",
    "[default]\nregion = a\n  [profile dev]\n  output = json\n",
    "[default] # mine\nregion = a # b\n; c\nempty =\n\n",
    "[ default ]\nregion = a\n[profile 'my dev']\nREGION = b\n",
    "[DEFAULT]\nregion = a\n[default]\noutput = json\n[profile dev]\nregion = b\n",
    "[default]\r\nregion = a\r\n  \r\noutput = json\r\n",
    "[default]\nregion\n",
    "region = a\n",
    "[default]\ns3 =\n  no delimiter\n",
    "[]\na = b\n",
    "",
};

static const char program[] = "import json, sys, botocore.configloader as loader, botocore.exceptions as exceptions\n"
                              "for path in sys.argv[1:]:\n"
                              "    try: print(json.dumps(loader.raw_config_parse(path)))\n"
                              "    except exceptions.ConfigParseError: print('null')\n";

/* What botocore reads in each of them, a line each; NULL: it is not here. */
static FILE *ask_botocore(const char *directory)
{
    char command[4096];
    int length = snprintf(command, sizeof command, "python3 -c \"%s\"", program);
    for (size_t i = 0; i < ARRAY_COUNT(files); i++)
        length += snprintf(command + length, sizeof command - (size_t)length, " %s/%zu", directory, i);
    ck_assert_int_lt(length, (int)sizeof command);
    return popen(command, "r");
}

START_TEST(files_are_read_as_botocore_reads_them)
{
    for (size_t i = 0; i < ARRAY_COUNT(files); i++) {
        char name[8];
        snprintf(name, sizeof name, "%zu", i);
        aws_write(name, files[i]);
    }
    FILE *answers = ask_botocore(getenv("HOME"));
    ck_assert_ptr_nonnull(answers);
    for (size_t i = 0; i < ARRAY_COUNT(files); i++) {
        char answer[4096];
        size_t line;
        ck_assert_ptr_nonnull(fgets(answer, sizeof answer, answers));
        AUTO_JSON json_object *expected = json_tokener_parse(answer);
        AUTO_JSON json_object *found = ini_parse(files[i], &line);
        ck_assert_msg(json_object_equal(found, expected), "%s\nbotocore: %s\nfound: %s", files[i], answer,
                      json_object_to_json_string(found));
    }
    ck_assert_int_eq(pclose(answers), 0);
}
END_TEST

int main(void)
{
    if (system("python3 -c 'import botocore' 2>/dev/null") != 0)
        return skip_program("botocore is not installed (python3-botocore)");
    Suite *suite = suite_create("aws ini");
    TCase *cases = tcase_create("aws ini");
    tcase_add_checked_fixture(cases, aws_set_up, aws_tear_down);
    tcase_add_test(cases, files_are_read_as_botocore_reads_them);
    suite_add_tcase(suite, cases);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
