/* test_record.c - records take only chains that fit, come through the disk and reports, and go when they are useless */
#include <check.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "node/acme/csr.h"
#include "node/acme/peers.h"
#include "node/acme/record.h"

#define DAY INT64_C(86400)
#define T0 INT64_C(1800000000)
#define PEM_BYTES 4096
#define STAGING "https://staging.test/dir"
#define PRODUCTION "https://production.test/dir"

static const char *names[] = { "www.shop.test", "shop.test" };
static struct key {
    EVP_PKEY *pair;
    char pem[PEM_BYTES];
} ec, rsa;
static const char *alternative_names; /* of the next chains, or NULL */
static char directory[PATH_MAX];
static struct certificate_store store;

static void take_text(BIO *bio, char text[PEM_BYTES])
{
    memset(text, 0, PEM_BYTES);
    ck_assert_int_gt(BIO_read(bio, text, PEM_BYTES - 1), 0);
    BIO_free(bio);
}

static void set_key(struct key *key, EVP_PKEY *pair)
{
    BIO *bio = BIO_new(BIO_s_mem());
    PEM_write_bio_PrivateKey(bio, key->pair = pair, NULL, NULL, 0, NULL, NULL);
    take_text(bio, key->pem);
}

static void set_up(void)
{
    alternative_names = NULL;
    set_key(&ec, EVP_PKEY_Q_keygen(NULL, NULL, "EC", "P-256"));
    set_key(&rsa, EVP_RSA_gen(1024));
    snprintf(directory, sizeof directory, "%s/record.XXXXXX", getenv("TMPDIR") ? getenv("TMPDIR") : "/tmp");
    ck_assert(mkdtemp(directory) && certificate_store_load(&store, directory));
}

static void tear_down(void)
{
    certificate_store_clear(&store);
    EVP_PKEY_free(ec.pair);
    EVP_PKEY_free(rsa.pair);
    ck_assert_int_eq(rmdir(directory), 0);
}

static void add_extension(X509 *certificate, const char *name, const char *value)
{
    X509_EXTENSION *extension = X509V3_EXT_conf(NULL, NULL, name, value);
    ck_assert(extension && X509_add_ext(certificate, extension, -1));
    X509_EXTENSION_free(extension);
}

/* Its serial number and authority are those of RFC 9773, appendix A. It lasts until the next call. */
static const char *chain_for(const struct key *key, int64_t not_before, int64_t life_s)
{
    static char text[PEM_BYTES];
    X509 *certificate = X509_new();
    BIO *bio = BIO_new(BIO_s_mem());
    ASN1_TIME_set(X509_getm_notBefore(certificate), not_before);
    ASN1_TIME_set(X509_getm_notAfter(certificate), not_before + life_s);
    X509_set_pubkey(certificate, key->pair);
    ASN1_INTEGER_set_uint64(X509_get_serialNumber(certificate), 0x87654321);
    add_extension(certificate, "2.5.29.35", "DER:3016801469885B6B87464041E1B37B847BA0AE2CDE01C8D4");
    if (alternative_names)
        add_extension(certificate, "subjectAltName", alternative_names);
    X509_sign(certificate, key->pair, EVP_sha256());
    PEM_write_bio_X509(bio, certificate);
    X509_free(certificate);
    take_text(bio, text);
    return text;
}

static struct record *ensure(const char *authority, size_t name_count, const struct key *key)
{
    return certificate_store_ensure(&store, authority,
                                    &(struct wanted_certificate){ .names = { names, name_count }, .key = key->pem });
}

static struct record *issue(const char *authority, size_t name_count, const struct key *key)
{
    struct record *record = ensure(authority, name_count, key);
    ck_assert(order_state_set_chain(&record->orders, chain_for(key, T0, 90 * DAY), key->pem, T0));
    attempts_note(&record->orders.attempts, (struct attempt){ 7, OUTCOME_ISSUED, T0, 0 });
    return record;
}

START_TEST(a_chain_has_to_be_whole_and_fit_the_key)
{
    struct order_state *orders = &ensure(STAGING, 1, &ec)->orders;
    const char *chain = chain_for(&ec, T0, 10000 * DAY); /* beyond 2049, dates have another form */
    AUTO_FREE char *cut = text_format("%s%.100s", chain, chain);
    ck_assert(!order_state_set_chain(orders, chain, rsa.pem, T0));
    ck_assert(!order_state_set_chain(orders, cut, ec.pem, T0));
    ck_assert(order_state_set_chain(orders, chain, ec.pem, T0));
    ck_assert_int_eq(orders->lifetime.validity.not_before, T0);
    ck_assert_int_eq(orders->lifetime.validity.not_after, T0 + 10000 * DAY);
}
END_TEST

START_TEST(the_newer_chain_wins_even_if_it_ends_first)
{
    struct order_state *own = &issue(STAGING, 1, &ec)->orders, other = { 0 };
    ck_assert(order_state_set_chain(&other, chain_for(&ec, T0 - DAY, 200 * DAY), ec.pem, T0));
    ck_assert(!order_state_merge(own, &other, T0));
    ck_assert(order_state_set_chain(&other, chain_for(&ec, T0 + 60 * DAY, 6 * DAY), ec.pem, T0));
    ck_assert(order_state_merge(own, &other, T0));
    ck_assert_int_eq(own->lifetime.validity.not_after, T0 + 66 * DAY);
}
END_TEST

START_TEST(a_report_can_be_neither_changed_nor_replayed)
{
    const struct record *record = issue(STAGING, 1, &ec);
    AUTO_BUFFER struct buffer text = { 0 };
    struct peer_report report;
    peer_report_write(record, 5, "key", "nonce", &text);
    ck_assert_ptr_null(strstr(text.data, "PRIVATE"));
    ck_assert(!peer_report_read(&text, record, "another", "nonce", &report));
    ck_assert(!peer_report_read(&text, record, "key", "another", &report));
    ck_assert(!peer_report_read(&text, ensure(PRODUCTION, 1, &ec), "key", "nonce", &report));
    for (size_t i = 0; i < text.length; i++) {
        text.data[i] ^= 1;
        ck_assert(!peer_report_read(&text, record, "key", "nonce", &report));
        text.data[i] ^= 1;
    }
    ck_assert(peer_report_read(&text, record, "key", "nonce", &report));
    ck_assert_str_eq(report.orders.chain, record->orders.chain);
    order_state_clear(&report.orders);
}
END_TEST

START_TEST(a_former_pair_serves_until_the_new_one_is_there)
{
    const struct record *former = issue(STAGING, 1, &ec), *wider = ensure(STAGING, 2, &ec);
    ck_assert_ptr_eq(certificate_store_find_serving(&store, STAGING, wider, names[0], T0), former);
    ck_assert_ptr_null(certificate_store_find_serving(&store, STAGING, wider, names[1], T0));
    const struct record *trusted = ensure(PRODUCTION, 1, &ec);
    ck_assert_uint_eq(trusted->orders.attempts.count, 0);
    ck_assert_ptr_eq(certificate_store_find_serving(&store, PRODUCTION, trusted, names[0], T0), former);
    issue(PRODUCTION, 1, &ec);
    ck_assert_ptr_eq(certificate_store_find_serving(&store, PRODUCTION, trusted, names[0], T0), trusted);
}
END_TEST

START_TEST(a_trial_with_staging_does_not_serve_when_a_name_is_added_later)
{
    struct record *trusted = issue(PRODUCTION, 1, &ec), *trial = ensure(STAGING, 1, &ec);
    ck_assert(order_state_set_chain(&trial->orders, chain_for(&ec, T0 + DAY, 90 * DAY), ec.pem, T0 + DAY));
    ck_assert_ptr_eq(certificate_store_find_serving(&store, PRODUCTION, NULL, names[0], T0 + 2 * DAY), trusted);
    ck_assert_ptr_eq(certificate_store_find_serving(&store, PRODUCTION, NULL, names[0], T0 + 90 * DAY), trial);
}
END_TEST

START_TEST(a_new_key_inherits_the_attempts_and_ends_the_old_one)
{
    ck_assert_int_eq(certificate_store_save(directory, issue(STAGING, 1, &ec)), 0);
    store.first->orders.verdicts[0] = VERDICT_REFUSED;
    struct record *rotated = ensure(STAGING, 1, &rsa);
    ck_assert_str_eq(rotated->orders.verdicts, "r");
    rotated->is_wanted = true;
    ck_assert_uint_eq(rotated->orders.attempts.count, 1);
    certificate_store_sweep(&store, T0);
    ck_assert_ptr_nonnull(store.first->next);
    issue(STAGING, 1, &rsa);
    certificate_store_sweep(&store, T0);
    ck_assert(store.first == rotated && !rotated->next);
}
END_TEST

START_TEST(a_removed_site_keeps_its_pair_until_that_ends)
{
    ck_assert_int_eq(certificate_store_save(directory, issue(STAGING, 2, &ec)), 0);
    certificate_store_sweep(&store, T0 + 89 * DAY);
    certificate_store_clear(&store);
    ck_assert(certificate_store_load(&store, directory));
    const struct order_state *loaded = &ensure(STAGING, 2, &ec)->orders;
    ck_assert_int_eq(loaded->lifetime.validity.not_after, T0 + 90 * DAY);
    ck_assert_int_eq(loaded->attempts.items[0].outcome, OUTCOME_ISSUED);
    certificate_store_sweep(&store, T0 + 91 * DAY);
    ck_assert_ptr_null(store.first);
}
END_TEST

START_TEST(a_chain_serves_only_its_own_names)
{
    ck_assert_int_eq(certificate_store_save(directory, issue(STAGING, 1, &rsa)), 0);
    const struct record *former = store.first;
    alternative_names = "critical,DNS:shop.test,DNS:www.shop.test.example";
    struct record *own = issue(STAGING, 2, &ec);
    own->is_wanted = true;
    ck_assert_str_eq(own->orders.id, "aYhba4dGQEHhs3uEe6CuLN4ByNQ.AIdlQyE");
    ck_assert_ptr_eq(certificate_store_find_serving(&store, STAGING, own, "shop.test", T0), own);
    certificate_store_sweep(&store, T0 + 200 * DAY);
    ck_assert_ptr_nonnull(own->next);
    ck_assert_ptr_eq(certificate_store_find_serving(&store, STAGING, own, "www.shop.test", T0), former);
    own->is_wanted = false;
    certificate_store_sweep(&store, T0 + 200 * DAY);
}
END_TEST

START_TEST(advice_holds_for_one_chain_and_only_hastens)
{
    struct order_state *orders = &issue(STAGING, 1, &ec)->orders;
    orders->advised_at = T0 + 80 * DAY;
    ck_assert_int_eq(order_state_renewal(orders, T0), T0 + 60 * DAY);
    orders->advised_at = T0 - DAY;
    ck_assert_int_lt(order_state_renewal(orders, T0), T0);
    ck_assert_int_eq(order_state_renewal(&issue(STAGING, 1, &ec)->orders, T0), T0 + 60 * DAY);
}
END_TEST

/* The counts give lengths of one, two and three bytes, and the signatures numbers with and without a leading zero. */
START_TEST(openssl_accepts_the_requests)
{
    const char *many[ACME_NAMES_MAX];
    char key[PEM_BYTES];
    BIO *bio = BIO_new(BIO_s_mem());
    PEM_write_bio_PrivateKey_traditional(bio, ec.pair, NULL, NULL, 0, NULL, NULL);
    take_text(bio, key);
    for (int count = 1; count <= ACME_NAMES_MAX; count++) {
        many[count - 1] = names[count % 2];
        AUTO_FREE char *text = csr_write(key, many, (size_t)count);
        ck_assert(text && x509_request_fits(text, key));
        X509_REQ *request = PEM_read_bio_X509_REQ(bio = BIO_new_mem_buf(text, -1), NULL, NULL, NULL);
        ck_assert(request && X509_REQ_verify(request, ec.pair) == 1);
        STACK_OF(X509_EXTENSION) *extensions = X509_REQ_get_extensions(request);
        GENERAL_NAMES *found = X509V3_get_d2i(extensions, NID_subject_alt_name, NULL, NULL);
        ck_assert_int_eq(sk_GENERAL_NAME_num(found), count);
        GENERAL_NAMES_free(found);
        sk_X509_EXTENSION_pop_free(extensions, X509_EXTENSION_free);
        X509_REQ_free(request);
        BIO_free(bio);
    }
    ck_assert_ptr_null(csr_write(rsa.pem, many, 1));
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("record");
    TCase *tests = tcase_create("record");
    tcase_set_timeout(tests, 120);
    tcase_add_checked_fixture(tests, set_up, tear_down);
    tcase_add_test(tests, a_chain_has_to_be_whole_and_fit_the_key);
    tcase_add_test(tests, the_newer_chain_wins_even_if_it_ends_first);
    tcase_add_test(tests, a_report_can_be_neither_changed_nor_replayed);
    tcase_add_test(tests, a_former_pair_serves_until_the_new_one_is_there);
    tcase_add_test(tests, a_trial_with_staging_does_not_serve_when_a_name_is_added_later);
    tcase_add_test(tests, a_new_key_inherits_the_attempts_and_ends_the_old_one);
    tcase_add_test(tests, a_removed_site_keeps_its_pair_until_that_ends);
    tcase_add_test(tests, a_chain_serves_only_its_own_names);
    tcase_add_test(tests, advice_holds_for_one_chain_and_only_hastens);
    tcase_add_test(tests, openssl_accepts_the_requests);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
