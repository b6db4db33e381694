/* test_sites.c - the keys and requests of sites, and how long they stay */
#include <check.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <string.h>
#include <unistd.h>

#include "common/base/text.h"
#include "common/product/sites.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/pki/sites.h"

#define LONG_NAME "a23456789b23456789c23456789d23456789e23456789f23456789g23456.test" /* 65 bytes */
#define KEY SITES_SECRET "one.key"
#define REQUEST SITES_SECRET "one.csr"

static struct secrets *secrets;
static json_object *spec;

static void set_up(void)
{
    char directory[] = "/tmp/memories-sites.XXXXXX";
    ck_assert_ptr_nonnull(mkdtemp(directory));
    secrets = secrets_open(directory, "shop", NULL);
}

static void tear_down(void)
{
    ck_assert_int_eq(secrets_remove(secrets, NULL), 0);
    secrets_free(secrets);
    json_object_put(STEAL(spec));
}

static void prepare(const char *id, const char *names)
{
    AUTO_FREE char *text = text_format(
        "{'load_balancer': {'sites': [{}], 'acme': {'certificates': [{'id': '%s', 'names': [%s]}]}}}", id, names);
    json_object_put(spec);
    spec = json_tokener_parse(text);
    ck_assert_int_eq(secrets_prepare_for(secrets, spec, NULL, RENEW_ALL, NULL), 0);
}

static const char *get(const char *reference)
{
    const char *text = secrets_get(secrets, reference, NULL, NULL);
    ck_assert_msg(text != NULL, "there is no %s", reference);
    return text;
}

static void check_request(const char *common_name, int name_count)
{
    BIO *first = BIO_new_mem_buf(get(REQUEST), -1), *second = BIO_new_mem_buf(get(KEY), -1);
    X509_REQ *request = PEM_read_bio_X509_REQ(first, NULL, NULL, NULL);
    EVP_PKEY *key = PEM_read_bio_PrivateKey(second, NULL, NULL, NULL);
    ck_assert_int_eq(X509_REQ_verify(request, key), 1);
    char found[128] = "";
    X509_NAME_get_text_by_NID(X509_REQ_get_subject_name(request), NID_commonName, found, sizeof found);
    ck_assert_str_eq(found, common_name);
    STACK_OF(X509_EXTENSION) *extensions = X509_REQ_get_extensions(request);
    GENERAL_NAMES *names = X509V3_get_d2i(extensions, NID_subject_alt_name, NULL, NULL);
    ck_assert_int_eq(sk_GENERAL_NAME_num(names), name_count);
    GENERAL_NAMES_free(names);
    sk_X509_EXTENSION_pop_free(extensions, X509_EXTENSION_free);
    EVP_PKEY_free(key);
    X509_REQ_free(request);
    BIO_free(second);
    BIO_free(first);
}

START_TEST(a_long_name_is_not_the_common_name)
{
    prepare("one", _i ? "'" LONG_NAME "', 'b.test'" : "'" LONG_NAME "'");
    check_request(_i ? "b.test" : "", _i + 1);
}
END_TEST

static const char *const references[] = { KEY, REQUEST, SITES_ACCOUNT_KEY, SITES_THUMBPRINT, SITES_PEER_KEY };

START_TEST(only_a_rotation_replaces_them)
{
    prepare("one", "'a.test'");
    AUTO_FREE char *before = strdup(get(references[_i]));
    prepare("two", "'b.test'");
    prepare("one", "'a.test'");
    ck_assert_str_eq(get(references[_i]), before);
    ck_assert_int_eq(sites_rotate_keys(secrets, spec, NULL), 0);
    ck_assert_str_ne(get(references[_i]), before);
    ck_assert_ptr_null(secrets_get(secrets, SITES_SECRET "two.key", NULL, NULL));
}
END_TEST

START_TEST(key_and_request_fit_after_the_loss_of_one)
{
    prepare("one", "'a.test'");
    AUTO_FREE char *path = text_format("%s/sites/one.%s", secrets_directory(secrets), _i ? "key" : "csr");
    ck_assert_int_eq(unlink(path), 0);
    prepare("one", "'a.test'");
    check_request("a.test", 1);
}
END_TEST

START_TEST(no_reference_leaves_the_directory)
{
    prepare("one", "'a.test'");
    ck_assert_ptr_null(secrets_get(secrets, SITES_SECRET "../ca.key", NULL, NULL));
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("sites");
    TCase *tests = tcase_create("sites");
    tcase_add_checked_fixture(tests, set_up, tear_down);
    tcase_set_timeout(tests, 60);
    tcase_add_loop_test(tests, a_long_name_is_not_the_common_name, 0, 2);
    tcase_add_loop_test(tests, only_a_rotation_replaces_them, 0, (int)ARRAY_COUNT(references));
    tcase_add_loop_test(tests, key_and_request_fit_after_the_loss_of_one, 0, 2);
    tcase_add_test(tests, no_reference_leaves_the_directory);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
