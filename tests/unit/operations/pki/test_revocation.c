/* test_revocation.c - the list of revoked certificates, as OpenSSL's verifier reads it */
#include <check.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/text.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "operations/pki/certificate.h"
#include "operations/pki/pki.h"

static char *directory;
static struct secrets *secrets;

static void renew(enum secrets_renewal renewal)
{
    static const char *const holders[] = { "node/leaves", "node/stays" }, *const addresses[] = { "", "" };
    ck_assert_int_eq(secrets_renew(secrets, holders, addresses, ARRAY_COUNT(holders), renewal, NULL), 0);
    ck_assert_int_eq(secrets_prepare_revocations(secrets, NULL), 0);
}

static void set_up(void)
{
    directory = strdup("/tmp/memories-revocation.XXXXXX");
    ck_assert_ptr_nonnull(mkdtemp(directory));
    secrets = secrets_open(directory, "consensus-local-20260225-123456", NULL);
    renew(RENEW_NOTHING);
}

static void tear_down(void)
{
    ck_assert_int_eq(secrets_remove(secrets, NULL), 0);
    secrets_free(secrets);
    free(directory);
}

static const char *secret(const char *reference)
{
    const char *text = secrets_get(secrets, reference, NULL, NULL);
    ck_assert_ptr_nonnull(text);
    return text;
}

/* What a TLS library that checks the list says of a certificate in PEM. */
static int verify(const char *text)
{
    AUTO_FREE char *authority = text_format("%s/ca.crt", directory), *list = text_format("%s/revoked.crl", directory);
    BIO *memory = BIO_new_mem_buf(text, -1);
    X509 *certificate = PEM_read_bio_X509(memory, NULL, NULL, NULL);
    X509_STORE *store = X509_STORE_new();
    X509_STORE_CTX *context = X509_STORE_CTX_new();
    ck_assert(X509_STORE_load_file(store, authority) && X509_STORE_load_file(store, list));
    X509_STORE_set_flags(store, X509_V_FLAG_CRL_CHECK | X509_V_FLAG_X509_STRICT);
    ck_assert(X509_STORE_CTX_init(context, store, certificate, NULL));
    int result = X509_verify_cert(context) == 1 ? X509_V_OK : X509_STORE_CTX_get_error(context);
    X509_STORE_CTX_free(context);
    X509_STORE_free(store);
    X509_free(certificate);
    BIO_free(memory);
    return result;
}

START_TEST(only_the_node_that_leaves_is_revoked_and_only_once)
{
    ck_assert_int_eq(verify(secret("secret:node/leaves/certificate")), X509_V_OK);
    AUTO_FREE char *empty = strdup(secret(SECRET_REVOCATIONS));
    ERR_clear_error();
    ck_assert_int_eq(secrets_revoke(secrets, "leaves", NULL), 0);
    ck_assert_int_eq(secrets_revoke(secrets, "leaves", NULL), 0);
    ck_assert_int_eq(secrets_revoke(secrets, "unknown", NULL), 0);
    ck_assert_int_eq(secrets_revoke(secrets, "../client", NULL), 0);
    ck_assert_int_eq(secrets_revocations_number(secrets), 2);
    ck_assert_uint_eq(ERR_peek_error(), 0);
    ck_assert_str_ne(secret(SECRET_REVOCATIONS), empty);
    ck_assert_int_eq(verify(secret("secret:node/leaves/certificate")), X509_V_ERR_CERT_REVOKED);
    ck_assert_int_eq(verify(secret("secret:node/stays/certificate")), X509_V_OK);
    ck_assert_int_eq(verify(secret("secret:client/certificate")), X509_V_OK);
}
END_TEST

START_TEST(a_name_that_comes_back_gets_a_new_key)
{
    AUTO_FREE char *key = strdup(secret("secret:node/leaves/key"));
    ck_assert_int_eq(secrets_revoke(secrets, "leaves", NULL), 0);
    renew(RENEW_NOTHING);
    ck_assert_str_ne(secret("secret:node/leaves/key"), key);
    ck_assert_int_eq(verify(secret("secret:node/leaves/certificate")), X509_V_OK);
}
END_TEST

/* _i: how often the first certificate is replaced. */
START_TEST(former_certificates_are_revoked_too)
{
    AUTO_FREE char *first = strdup(secret("secret:node/leaves/certificate"));
    for (int i = 0; i < _i; i++)
        renew(RENEW_NODES);
    ck_assert_int_eq(verify(first), X509_V_OK);
    ck_assert_int_eq(secrets_revoke(secrets, "leaves", NULL), 0);
    ck_assert_int_eq(verify(first), _i <= REVOCATION_FORMER_MAX ? X509_V_ERR_CERT_REVOKED : X509_V_OK);
}
END_TEST

START_TEST(the_list_stays_as_long_as_its_authority_is_trusted)
{
    AUTO_FREE char *revoked = strdup(secret("secret:node/leaves/certificate"));
    ck_assert_int_eq(secrets_revoke(secrets, "leaves", NULL), 0);
    ck_assert_int_eq(secrets_rotate(secrets, true, NULL), 0);
    while (secrets_rotation(secrets) != ROTATION_LEAVE) {
        renew(RENEW_NOTHING);
        ck_assert_int_eq(verify(revoked), X509_V_ERR_CERT_REVOKED);
        ck_assert_int_eq(secrets_rotation_advance(secrets, NULL), 0);
    }
    renew(RENEW_NOTHING);
    ck_assert_int_eq(secrets_revocations_number(secrets), 3);
    ck_assert_int_eq(verify(revoked), X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY);
    ck_assert_int_eq(verify(secret("secret:node/stays/certificate")), X509_V_OK);
}
END_TEST

START_TEST(a_full_list_stays_as_it_is)
{
    for (int i = 0; i < REVOCATION_ENTRIES_MAX; i++) {
        ck_assert_int_eq(secrets_revoke(secrets, "leaves", NULL), 0);
        renew(RENEW_NOTHING);
    }
    AUTO_FREE char *full = strdup(secret(SECRET_REVOCATIONS));
    ck_assert_uint_lt(strlen(full), 7000);
    ck_assert_int_eq(secrets_revoke(secrets, "leaves", NULL), MEMORIES_QUOTA);
    ck_assert_str_eq(secret(SECRET_REVOCATIONS), full);
}
END_TEST

START_TEST(a_damaged_list_is_not_taken_for_an_empty_one)
{
    AUTO_ERROR memories_error *error = NULL;
    AUTO_FREE char *path = text_format("%s/revoked.crl", directory);
    ck_assert_int_eq(file_write(path, secret(SECRET_REVOCATIONS), 100, 0600, false, NULL), 0);
    ck_assert_int_eq(secrets_prepare_revocations(secrets, &error), MEMORIES_FAILED);
    ck_assert_str_eq(memories_error_where(error), path);
    ck_assert_int_eq(secrets_revoke(secrets, "leaves", NULL), MEMORIES_FAILED);
    ck_assert_int_eq(secrets_revocations_number(secrets), -1);
}
END_TEST

int main(void)
{
    TCase *test_case = tcase_create("revocation");
    tcase_add_checked_fixture(test_case, set_up, tear_down);
    tcase_add_test(test_case, only_the_node_that_leaves_is_revoked_and_only_once);
    tcase_add_test(test_case, a_name_that_comes_back_gets_a_new_key);
    tcase_add_loop_test(test_case, former_certificates_are_revoked_too, REVOCATION_FORMER_MAX,
                        REVOCATION_FORMER_MAX + 2);
    tcase_add_test(test_case, the_list_stays_as_long_as_its_authority_is_trusted);
    tcase_add_test(test_case, a_full_list_stays_as_it_is);
    tcase_add_test(test_case, a_damaged_list_is_not_taken_for_an_empty_one);
    Suite *suite = suite_create("revocation");
    suite_add_tcase(suite, test_case);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
