/* test_pki.c - the certificates of a deployment: what they say, who may read them, when they are made anew */
#include <check.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "common/base/text.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "core/base/true_clock.h"
#include "operations/pki/gateway.h"
#include "operations/pki/pki.h"

static char base[] = "/tmp/memories-pki.XXXXXX";
static char *directory;

static void set_up(void)
{
    memset(base + strlen(base) - 6, 'X', 6); /* a fresh name for each test */
    ck_assert_ptr_nonnull(mkdtemp(base));
    directory = text_format("%s/secrets", base);
    clock_set_offset_ms(0);
}

static void tear_down(void)
{
    ck_assert_int_eq(directory_remove(base, NULL), 0);
    free(directory);
}

static char *text_of(const char *file)
{
    AUTO_FREE char *path = text_format("%s/%s", directory, file);
    return file_read(path, 65536, NULL, NULL);
}

static struct secrets *prepared(const char *name, const char *addresses)
{
    memories_error *error = NULL;
    struct secrets *secrets = secrets_open(directory, "consensus-local-20260225-123456", &error);
    ck_assert_ptr_nonnull(secrets);
    AUTO_FREE char *holder = text_format("node/%s", name);
    int failed = secrets_renew(secrets, (const char *const *)&holder, &addresses, 1, RENEW_NOTHING, &error);
    ck_assert_msg(!failed, "%s", memories_error_message(error));
    return secrets;
}

static X509 *certificate_of(struct secrets *secrets, const char *reference)
{
    size_t bytes = 0;
    const char *text = secrets_get(secrets, reference, &bytes, NULL);
    ck_assert_ptr_nonnull(text);
    ck_assert_uint_eq(bytes, strlen(text));
    BIO *memory = BIO_new_mem_buf(text, -1);
    X509 *certificate = PEM_read_bio_X509(memory, NULL, NULL, NULL);
    BIO_free(memory);
    ck_assert_ptr_nonnull(certificate);
    return certificate;
}

/* Verified as a TLS library would, for this purpose and host. */
static int verify(struct secrets *secrets, const char *reference, int purpose, const char *host, const char *address)
{
    X509 *ca = certificate_of(secrets, "secret:ca/certificate"), *leaf = certificate_of(secrets, reference);
    X509_STORE *store = X509_STORE_new();
    X509_STORE_add_cert(store, ca);
    X509_STORE_CTX *context = X509_STORE_CTX_new();
    X509_STORE_CTX_init(context, store, leaf, NULL);
    X509_STORE_CTX_set_purpose(context, purpose);
    X509_VERIFY_PARAM *parameters = X509_STORE_CTX_get0_param(context);
    if (host)
        X509_VERIFY_PARAM_set1_host(parameters, host, 0);
    if (address)
        X509_VERIFY_PARAM_set1_ip_asc(parameters, address);
    X509_VERIFY_PARAM_set_flags(parameters, X509_V_FLAG_X509_STRICT);
    int result = X509_verify_cert(context) == 1 ? X509_V_OK : X509_STORE_CTX_get_error(context);
    X509_STORE_CTX_free(context);
    X509_STORE_free(store);
    X509_free(ca);
    X509_free(leaf);
    return result;
}

START_TEST(a_node_certificate_serves_both_sides)
{
    struct secrets *secrets = prepared("node1", "10.0.0.1,100.96.0.1");
    static const char node[] = "secret:node/node1/certificate";
    ck_assert_int_eq(verify(secrets, node, X509_PURPOSE_SSL_SERVER, "node1", NULL), X509_V_OK);
    ck_assert_int_eq(verify(secrets, node, X509_PURPOSE_SSL_CLIENT, NULL, NULL), X509_V_OK);
    ck_assert_int_eq(verify(secrets, node, X509_PURPOSE_SSL_SERVER, "localhost", NULL), X509_V_OK);
    ck_assert_int_eq(verify(secrets, node, X509_PURPOSE_SSL_SERVER, NULL, "10.0.0.1"), X509_V_OK);
    ck_assert_int_eq(verify(secrets, node, X509_PURPOSE_SSL_SERVER, NULL, "100.96.0.1"), X509_V_OK);
    ck_assert_int_eq(verify(secrets, node, X509_PURPOSE_SSL_SERVER, NULL, "127.0.0.1"), X509_V_OK);
    ck_assert_int_eq(verify(secrets, node, X509_PURPOSE_SSL_SERVER, "node2", NULL), X509_V_ERR_HOSTNAME_MISMATCH);
    ck_assert_int_eq(verify(secrets, node, X509_PURPOSE_SSL_SERVER, NULL, "10.0.0.2"),
                     X509_V_ERR_IP_ADDRESS_MISMATCH);
    secrets_free(secrets);
}
END_TEST

/* Its address is not known before it is made: it is reached by its name. */
START_TEST(a_node_without_an_address_is_named)
{
    struct secrets *secrets = prepared("node1", "");
    static const char node[] = "secret:node/node1/certificate";
    ck_assert_int_eq(verify(secrets, node, X509_PURPOSE_SSL_SERVER, "node1", NULL), X509_V_OK);
    ck_assert_int_eq(verify(secrets, node, X509_PURPOSE_SSL_SERVER, NULL, "10.0.0.1"), X509_V_ERR_IP_ADDRESS_MISMATCH);
    secrets_free(secrets);
}
END_TEST

/* It is on many nodes: it proves that somebody is one of them, and opens none. */
START_TEST(a_group_shares_a_certificate_that_is_for_servers_only)
{
    static const char group[] = "secret:group/worker/certificate";
    AUTO_JSON json_object *spec = json_tokener_parse(
        "{\"nodes\": [{\"name\": \"boss\", \"bootstrap\": {\"files\": [{\"secret\": \"secret:ca/certificate\"},"
        "{\"secret\": \"secret:node/boss/certificate\"}, {\"secret\": \"secret:node/boss/key\"}, {\"content\": \"\"}]}},"
        "{\"name\": \"worker-1\", \"bootstrap\": {\"files\": [{\"secret\": \"secret:group/worker/certificate\"}]}},"
        "{\"name\": \"worker-2\", \"bootstrap\": {\"files\": [{\"secret\": \"secret:group/worker/certificate\"}]}},"
        "{\"name\": \"plain\"}]}");
    AUTO_JSON json_object *choices = json_tokener_parse("{\"nodes\": {\"boss\": {\"address\": \"10.0.0.1\"},"
                                                        "\"worker-1\": {\"address\": \"10.0.0.2\"}}}");
    struct secrets *secrets = secrets_open(directory, "x", NULL);
    ck_assert_int_eq(secrets_prepare_for(secrets, spec, choices, RENEW_NOTHING, NULL), 0);
    ck_assert_int_eq(verify(secrets, group, X509_PURPOSE_SSL_SERVER, "worker", NULL), X509_V_OK);
    ck_assert_int_eq(verify(secrets, group, X509_PURPOSE_SSL_SERVER, "worker-1", NULL), X509_V_ERR_HOSTNAME_MISMATCH);
    ck_assert_int_eq(verify(secrets, group, X509_PURPOSE_SSL_CLIENT, NULL, NULL), X509_V_ERR_INVALID_PURPOSE);
    ck_assert_int_eq(verify(secrets, "secret:node/boss/certificate", X509_PURPOSE_SSL_SERVER, NULL, "10.0.0.1"), X509_V_OK);
    ck_assert_ptr_null(secrets_get(secrets, "secret:node/worker-1/certificate", NULL, NULL));
    ck_assert_int_eq(verify(secrets, "secret:node/plain/certificate", X509_PURPOSE_SSL_SERVER, "plain", NULL), X509_V_OK);
    secrets_free(secrets);
}
END_TEST

/* The second one is what `recover` has found on a node. */
START_TEST(tokens_of_a_spec_are_made_once)
{
    AUTO_JSON json_object *spec = json_tokener_parse("{\"tokens\": [\"app\", \"found\"], \"nodes\": []}");
    struct secrets *secrets = secrets_open(directory, "x", NULL);
    ck_assert_int_eq(secrets_put(secrets, "secret:token/found", "mem_found", NULL), 0);
    ck_assert_int_eq(secrets_prepare_for(secrets, spec, NULL, RENEW_NOTHING, NULL), 0);
    AUTO_FREE char *first = strdup(secrets_get(secrets, "secret:token/app", NULL, NULL));
    ck_assert_uint_eq(strspn(first, "m_0123456789abcdef"), 52);
    ck_assert_int_eq(secrets_prepare_for(secrets, spec, NULL, RENEW_ALL, NULL), 0);
    ck_assert_str_eq(secrets_get(secrets, "secret:token/app", NULL, NULL), first);
    ck_assert_str_eq(secrets_get(secrets, "secret:token/found", NULL, NULL), "mem_found");
    secrets_free(secrets);
}
END_TEST

/* What an earlier version recorded for a swarm says nothing of the certificate's use. */
static const char *const server_specs[] = {
    "{\"topology\": \"other\", \"nodes\": [{\"name\": \"node1\", \"certificate_use\": \"server\"}]}",
    "{\"topology\": \"swarmed\", \"nodes\": [{\"name\": \"node1\"}]}",
};

/* Whoever gets hold of its key is a client of nobody. A certificate of an earlier version, which proves both, stays as long
 * as nothing else is changed. */
START_TEST(a_node_that_is_no_client_has_a_server_s_certificate)
{
    static const char node[] = "secret:node/node1/certificate";
    AUTO_JSON json_object *spec = json_tokener_parse(server_specs[_i]);
    AUTO_JSON json_object *choices = json_tokener_parse("{\"nodes\": {\"node1\": {\"address\": \"10.0.0.1\"}}}");
    secrets_free(prepared("node1", "10.0.0.1"));
    AUTO_FREE char *key = text_of("nodes/node1.key"), *client = text_of("client.key");

    struct secrets *secrets = secrets_open(directory, "x", NULL);
    ck_assert_int_eq(secrets_prepare_for(secrets, spec, choices, RENEW_NOTHING, NULL), 0);
    ck_assert_int_eq(verify(secrets, node, X509_PURPOSE_SSL_CLIENT, NULL, NULL), X509_V_OK);
    ck_assert_int_eq(secrets_prepare_for(secrets, spec, choices, RENEW_WIDE, NULL), 0);
    ck_assert_int_eq(verify(secrets, node, X509_PURPOSE_SSL_CLIENT, NULL, NULL), X509_V_ERR_INVALID_PURPOSE);
    ck_assert_int_eq(verify(secrets, node, X509_PURPOSE_SSL_SERVER, "node1", "10.0.0.1"), X509_V_OK);
    AUTO_FREE char *renewed = text_of("nodes/node1.key"), *client_after = text_of("client.key");
    ck_assert_str_ne(renewed, key);
    ck_assert_str_eq(client_after, client);

    ck_assert_int_eq(secrets_prepare_for(secrets, spec, choices, RENEW_WIDE, NULL), 0);
    AUTO_FREE char *same = text_of("nodes/node1.key");
    ck_assert_str_eq(same, renewed);
    secrets_free(secrets);
}
END_TEST

START_TEST(the_client_certificate_is_for_clients_only)
{
    struct secrets *secrets = prepared("node1", "10.0.0.1");
    static const char client[] = "secret:client/certificate";
    ck_assert_int_eq(verify(secrets, client, X509_PURPOSE_SSL_CLIENT, NULL, NULL), X509_V_OK);
    ck_assert_int_eq(verify(secrets, client, X509_PURPOSE_SSL_SERVER, NULL, NULL), X509_V_ERR_INVALID_PURPOSE);
    secrets_free(secrets);
}
END_TEST

START_TEST(only_the_owner_may_read)
{
    static const char *const files[] = { "ca.crt", "ca.key", "client.crt", "client.key", "nodes/node1.crt", "nodes/node1.key" };
    secrets_free(prepared("node1", "10.0.0.1"));
    struct stat info;
    for (size_t i = 0; i < ARRAY_COUNT(files); i++) {
        AUTO_FREE char *path = text_format("%s/%s", directory, files[i]);
        ck_assert_int_eq(stat(path, &info), 0);
        ck_assert_int_eq(info.st_mode & 07777, 0600);
    }
    ck_assert_int_eq(stat(directory, &info), 0);
    ck_assert_int_eq(info.st_mode & 07777, 0700);
}
END_TEST

START_TEST(what_fits_stays_and_new_addresses_renew)
{
    secrets_free(prepared("node1", "10.0.0.1"));
    AUTO_FREE char *ca = text_of("ca.crt"), *key = text_of("nodes/node1.key"), *certificate = text_of("nodes/node1.crt");
    secrets_free(prepared("node1", "10.0.0.1"));
    AUTO_FREE char *same = text_of("nodes/node1.crt");
    ck_assert_str_eq(same, certificate);

    struct secrets *secrets = prepared("node1", "10.0.0.7");
    AUTO_FREE char *renewed = text_of("nodes/node1.crt"), *key_after = text_of("nodes/node1.key"), *ca_after = text_of("ca.crt");
    ck_assert_str_ne(renewed, certificate);
    ck_assert_str_eq(key_after, key);
    ck_assert_str_eq(ca_after, ca);
    ck_assert_int_eq(verify(secrets, "secret:node/node1/certificate", X509_PURPOSE_SSL_SERVER, NULL, "10.0.0.7"), X509_V_OK);
    secrets_free(secrets);
}
END_TEST

/* ---- Time ---- */

#define HOUR_MS INT64_C(3600000)
#define DAY_MS (24 * HOUR_MS)

/* The quick way to read them must give the same as OpenSSL's own. */
static struct dates dates_at(const char *reference)
{
    struct secrets *secrets = secrets_open(directory, "x", NULL);
    struct validity validity = { 0 };
    struct dates dates = { 0 };
    ck_assert(secrets_validity(secrets, reference, &validity));
    ck_assert(secrets_dates(secrets, reference, &dates));
    ck_assert_mem_eq(&dates, &validity.dates, sizeof dates);
    secrets_free(secrets);
    return dates;
}

/* Days from now, to the nearest. */
static int64_t days_until(int64_t at_ms)
{
    return (at_ms - clock_now_ms() + DAY_MS / 2) / DAY_MS;
}

/* Prepares all certificates on that day, and returns the day on which the gateways' one ends. */
static int64_t gateway_ends(int64_t day, const char *address)
{
    AUTO_JSON json_object *addresses = json_object_new_array();
    ck_assert_int_eq(json_add_string(addresses, address), 0);
    clock_set_offset_ms(day * DAY_MS);
    struct secrets *secrets = prepared("node1", "10.0.0.1");
    ck_assert_int_eq(gateway_prepare(secrets, "web", addresses, RENEW_NOTHING, NULL), 0);
    secrets_free(secrets);
    return days_until(dates_at("secret:group/web/certificate").until_ms);
}

START_TEST(the_gateways_certificate_does_not_end_before_the_others)
{
    ck_assert_int_eq(gateway_ends(0, "198.51.100.1"), 825);
    ck_assert_int_eq(gateway_ends(100, "198.51.100.2"), 100 + 825);
    ck_assert_int_eq(gateway_ends(549, "198.51.100.2"), 100 + 825);
    ck_assert_int_eq(gateway_ends(551, "198.51.100.2"), 551 + 825);
    ck_assert_int_eq(gateway_ends(560, "198.51.100.2"), 551 + 825);
}
END_TEST

START_TEST(in_its_last_third_a_certificate_is_renewed)
{
    static const char node[] = "secret:node/node1/certificate", client[] = "secret:client/certificate";
    secrets_free(prepared("node1", "10.0.0.1"));
    AUTO_FREE char *key = text_of("nodes/node1.key");
    const struct dates first = dates_at(node);
    ck_assert_int_eq(days_until(first.until_ms), 825);
    ck_assert_int_eq(first.first_until_ms, 0);

    clock_set_offset_ms(549 * DAY_MS);
    secrets_free(prepared("node1", "10.0.0.1"));
    ck_assert_int_eq(dates_at(node).until_ms, first.until_ms);

    clock_set_offset_ms(551 * DAY_MS);
    struct secrets *secrets = prepared("node1", "10.0.0.1");
    ck_assert_int_eq(days_until(dates_at(node).until_ms), 551 + 825);
    ck_assert_int_eq(days_until(dates_at(client).until_ms), 551 + 825);
    ck_assert_int_eq(dates_at(node).first_until_ms, first.until_ms);
    ck_assert_int_eq(verify(secrets, node, X509_PURPOSE_SSL_SERVER, "node1", NULL), X509_V_OK);
    AUTO_FREE char *key_after = text_of("nodes/node1.key");
    ck_assert_str_eq(key_after, key);
    secrets_free(secrets);

    clock_set_offset_ms(1500 * DAY_MS); /* when the second one has ended */
    secrets_free(prepared("node1", "10.0.0.1"));
    ck_assert_int_eq(days_until(dates_at(node).until_ms), 1500 + 825);
    ck_assert_int_eq(dates_at(node).first_until_ms, first.until_ms);
}
END_TEST

/* Nodes get a certificate only if its end is another one. */
START_TEST(certificates_that_follow_at_once_end_later)
{
    static const char *const addresses[] = { "10.0.0.1", "10.0.0.2", "10.0.0.3", "10.0.0.4" };
    int64_t before_ms = 0;
    for (size_t i = 0; i < ARRAY_COUNT(addresses); i++) {
        secrets_free(prepared("node1", addresses[i]));
        int64_t until_ms = dates_at("secret:node/node1/certificate").until_ms;
        ck_assert_int_gt(until_ms, before_ms);
        before_ms = until_ms;
    }
}
END_TEST

/* What it signed before goes on, and whoever only knows the old one accepts what it signs now. */
START_TEST(the_authority_outlives_what_it_signs)
{
    static const char ca[] = "secret:ca/certificate", node[] = "secret:node/node1/certificate";
    secrets_free(prepared("node1", "10.0.0.1"));
    AUTO_FREE char *old_ca = text_of("ca.crt"), *old_node = text_of("nodes/node1.crt");
    clock_set_offset_ms(2820 * DAY_MS);
    secrets_free(prepared("node1", "10.0.0.1"));
    ck_assert_int_eq(days_until(dates_at(ca).until_ms), 3650);
    ck_assert_int_le(dates_at(node).until_ms, dates_at(ca).until_ms);

    clock_set_offset_ms(2830 * DAY_MS);
    struct secrets *secrets = prepared("node2", "10.0.0.2");
    ck_assert_int_eq(days_until(dates_at(ca).until_ms), 2830 + 3650);
    AUTO_FREE char *path = text_format("%s/nodes/node1.crt", directory), *ca_path = text_format("%s/ca.crt", directory);
    ck_assert_int_eq(file_write(path, old_node, strlen(old_node), 0600, false, NULL), 0);
    ck_assert_int_eq(verify(secrets, node, X509_PURPOSE_SSL_SERVER, "node1", NULL), X509_V_OK);
    secrets_free(secrets);
    ck_assert_int_eq(file_write(ca_path, old_ca, strlen(old_ca), 0600, false, NULL), 0);
    secrets = secrets_open(directory, "x", NULL);
    ck_assert_int_eq(verify(secrets, "secret:node/node2/certificate", X509_PURPOSE_SSL_SERVER, "node2", NULL), X509_V_OK);
    secrets_free(secrets);
}
END_TEST

/* Nodes go by the time of the services, and this machine by its own: both must take it for valid. */
static const int64_t clock_errors_ms[] = { -HOUR_MS, HOUR_MS, -20 * DAY_MS, 20 * DAY_MS };
START_TEST(a_certificate_is_valid_at_once_whatever_the_clock_says)
{
    clock_set_offset_ms(clock_errors_ms[_i]);
    struct secrets *secrets = prepared("node1", "10.0.0.1");
    X509 *certificate = certificate_of(secrets, "secret:node/node1/certificate");
    time_t own = time(NULL), true_time = own + (time_t)(clock_errors_ms[_i] / 1000);
    ck_assert_int_lt(X509_cmp_time(X509_get0_notBefore(certificate), &own), 0);
    ck_assert_int_lt(X509_cmp_time(X509_get0_notBefore(certificate), &true_time), 0);
    ck_assert_int_gt(X509_cmp_time(X509_get0_notAfter(certificate), &true_time), 0);
    X509_free(certificate);
    secrets_free(secrets);
}
END_TEST

/* Made before anybody told what time it is. */
START_TEST(what_is_not_valid_yet_is_made_again)
{
    secrets_free(prepared("node1", "10.0.0.1"));
    clock_set_offset_ms(-10 * DAY_MS);
    secrets_free(prepared("node1", "10.0.0.1"));
    ck_assert_int_eq(days_until(dates_at("secret:ca/certificate").until_ms), 3640);
    ck_assert_int_eq(days_until(dates_at("secret:node/node1/certificate").until_ms), 815);
}
END_TEST

START_TEST(a_lost_key_is_made_anew)
{
    secrets_free(prepared("node1", "10.0.0.1"));
    AUTO_FREE char *path = text_format("%s/nodes/node1.key", directory);
    ck_assert_int_eq(remove(path), 0);
    struct secrets *secrets = prepared("node1", "10.0.0.1");
    ck_assert_ptr_nonnull(secrets_get(secrets, "secret:node/node1/key", NULL, NULL));
    ck_assert_int_eq(verify(secrets, "secret:node/node1/certificate", X509_PURPOSE_SSL_SERVER, "node1", NULL), X509_V_OK);
    secrets_free(secrets);
}
END_TEST

/* Earlier releases have synced only the authority: files of the others may be found empty or short. */
START_TEST(what_a_loss_of_power_spoilt_is_made_anew)
{
    static const char *const files[] = { "nodes/node1.key", "nodes/node1.crt", "client.key", "client.crt" };
    secrets_free(prepared("node1", "10.0.0.1"));
    AUTO_FREE char *path = text_format("%s/%s", directory, files[_i % 4]);
    ck_assert_int_eq(truncate(path, _i < 4 ? 0 : 100), 0);
    struct secrets *secrets = prepared("node1", "10.0.0.1");
    ck_assert_int_eq(verify(secrets, "secret:node/node1/certificate", X509_PURPOSE_SSL_SERVER, "node1", NULL), X509_V_OK);
    ck_assert_int_eq(verify(secrets, "secret:client/certificate", X509_PURPOSE_SSL_CLIENT, NULL, NULL), X509_V_OK);
    AUTO_FREE char *again = file_read(path, 65536, NULL, NULL);
    ck_assert_ptr_nonnull(strstr(again, "-----END"));
    secrets_free(secrets);
}
END_TEST

static const char *const wrong_references[] = { "",
                                                "secret:",
                                                "secret:ca/key", /* the CA's key is for nobody */
                                                "secret:node/node1",
                                                "secret:node//key",
                                                "secret:node/../ca/key",
                                                "secret:node/..%2fca/key",
                                                "secret:node/./key",
                                                "secret:node/a/b/key",
                                                "secret:node/-x/key",
                                                "secret:node/node2/key",
                                                "node/node1/key" };

/* Recovered from the nodes: what they have is kept and used, and nothing else can be made. */
START_TEST(without_the_authority_s_key_nothing_is_made)
{
    AUTO_FREE char *other = text_format("%s/recovered", base);
    static const char *const references[] = { "secret:ca/certificate", "secret:node/node1/certificate",
                                              "secret:node/node1/key" };
    static const char *const names[] = { "node/node1", "node/node2" }, *const addresses[] = { "10.0.0.1", "10.0.0.2" };
    struct secrets *original = prepared("node1", "10.0.0.1");
    memories_error *error = NULL;
    struct secrets *recovered = secrets_open(other, "consensus-local-20260225-123456", &error);
    for (size_t i = 0; i < ARRAY_COUNT(references); i++)
        ck_assert_int_eq(secrets_put(recovered, references[i], secrets_get(original, references[i], NULL, NULL), &error), 0);
    ck_assert_int_eq(secrets_put(recovered, "secret:client/certificate",
                                 secrets_get(original, references[1], NULL, NULL), &error), 0);
    ck_assert_int_eq(secrets_put(recovered, "secret:client/key", secrets_get(original, references[2], NULL, NULL), &error),
                     0);
    /* What is kept already stays. */
    ck_assert_int_eq(secrets_put(recovered, references[0], "another", &error), 0);
    ck_assert(secrets_lack_authority(recovered));
    ck_assert(!secrets_lack_authority(original));
    clock_set_offset_ms(800 * DAY_MS); /* due, and good for another 25 days */
    ck_assert_int_eq(secrets_renew(recovered, names, addresses, 1, RENEW_NOTHING, &error), 0);
    ck_assert_str_eq(secrets_get(recovered, references[1], NULL, NULL), secrets_get(original, references[1], NULL, NULL));
    ck_assert_int_eq(secrets_renew(recovered, names, addresses, 2, RENEW_NOTHING, &error), MEMORIES_UNSUPPORTED);
    ck_assert_str_eq(memories_error_message(error),
                     "nodes/node2 has no matching certificate, and the key to sign a new certificate is not on this "
                     "machine");
    memories_error_free(error);
    error = NULL;
    ck_assert_int_eq(secrets_put(recovered, "secret:../x", "text", &error), MEMORIES_INVALID);
    memories_error_free(error);
    secrets_free(original);
    secrets_free(recovered);
}
END_TEST

START_TEST(wrong_references_give_nothing)
{
    struct secrets *secrets = prepared("node1", "10.0.0.1");
    memories_error *error = NULL;
    ck_assert_ptr_null(secrets_get(secrets, wrong_references[_i], NULL, &error));
    ck_assert_int_eq(memories_error_code(error), MEMORIES_NOT_FOUND);
    memories_error_free(error);
    secrets_free(secrets);
}
END_TEST

static const char *const wrong_names[] = { "node/",       "node/.",  "group/..",  "node/../x",  "node/a/b", "node/.hidden",
                                           "node/-x", "node/a b", "group/a\nb", "client/node1", "node1" };

START_TEST(node_names_cannot_leave_the_directory)
{
    struct secrets *secrets = secrets_open(directory, "x", NULL);
    const char *addresses = "10.0.0.1";
    memories_error *error = NULL;
    ck_assert_int_eq(secrets_renew(secrets, &wrong_names[_i], &addresses, 1, RENEW_NOTHING, &error), MEMORIES_INVALID);
    memories_error_free(error);
    secrets_free(secrets);
}
END_TEST

START_TEST(the_program_s_own_errors_of_openssl_stay)
{
    ERR_clear_error();
    ERR_raise(ERR_LIB_USER, ERR_R_PASSED_NULL_PARAMETER);
    unsigned long own = ERR_peek_error();
    struct secrets *secrets = prepared("node1", "10.0.0.1");
    struct validity validity;
    ck_assert(secrets_validity(secrets, "secret:node/node1/certificate", &validity));
    ck_assert(!secrets_validity(secrets, "secret:node/node2/certificate", &validity));
    ck_assert(!secrets_dates(secrets, "secret:node/node2/certificate", &validity.dates));
    secrets_free(secrets);
    ck_assert_uint_eq(ERR_get_error(), own);
    ck_assert_uint_eq(ERR_get_error(), 0);
}
END_TEST

/* ---- Rotation ---- */

/* Whether a certificate of now is accepted by who trusts `authorities`, the text of a ca.crt. */
static bool trusts(const char *authorities, const char *certificate)
{
    AUTO_FREE char *ca = text_format("%s/trusted.crt", base), *leaf = text_format("%s/leaf.crt", base);
    ck_assert_int_eq(file_write(ca, authorities, strlen(authorities), 0600, false, NULL), 0);
    ck_assert_int_eq(file_write(leaf, certificate, strlen(certificate), 0600, false, NULL), 0);
    X509_STORE *store = X509_STORE_new();
    ck_assert_int_eq(X509_STORE_load_file(store, ca), 1);
    BIO *file = BIO_new_file(leaf, "r");
    X509 *checked = PEM_read_bio_X509(file, NULL, NULL, NULL);
    X509_STORE_CTX *context = X509_STORE_CTX_new();
    X509_STORE_CTX_init(context, store, checked, NULL);
    bool trusted = X509_verify_cert(context) == 1;
    X509_STORE_CTX_free(context);
    X509_free(checked);
    BIO_free(file);
    X509_STORE_free(store);
    return trusted;
}

START_TEST(everybody_gets_a_new_key_once)
{
    static const char *const keys[] = { "client.key", "nodes/node1.key", "groups/worker.key" };
    static const char *const holders[] = { "node/node1", "group/worker" }, *const addresses[] = { "10.0.0.1", "" };
    struct secrets *secrets = secrets_open(directory, "x", NULL);
    ck_assert_int_eq(secrets_renew(secrets, holders, addresses, 2, RENEW_NOTHING, NULL), 0);
    AUTO_FREE char *ca = text_of("ca.crt");
    for (size_t i = 0; i < ARRAY_COUNT(keys); i++) {
        AUTO_FREE char *key = text_of(keys[i]);
        ck_assert_int_eq(secrets_renew(secrets, holders, addresses, 2, RENEW_ALL, NULL), 0);
        AUTO_FREE char *renewed = text_of(keys[i]);
        ck_assert_str_ne(renewed, key);
        ck_assert_int_eq(secrets_renew(secrets, holders, addresses, 2, RENEW_NOTHING, NULL), 0);
        AUTO_FREE char *same = text_of(keys[i]);
        ck_assert_str_eq(same, renewed);
    }
    AUTO_FREE char *same_ca = text_of("ca.crt");
    ck_assert_str_eq(same_ca, ca);
    secrets_free(secrets);
}
END_TEST

/* Whoever is at one step and whoever is at the next accept each other. Each step may be cut short, and is done again. */
START_TEST(an_authority_takes_another_s_place_in_steps)
{
    secrets_free(prepared("node1", "10.0.0.1"));
    AUTO_FREE char *first_ca = text_of("ca.crt"), *first_key = text_of("ca.key");
    AUTO_FREE char *trusted = text_of("ca.crt"), *shown = text_of("nodes/node1.crt");
    AUTO_FREE char *first_shown = strdup(shown);
    struct secrets *secrets = secrets_open(directory, "consensus-local-20260225-123456", NULL);
    ck_assert_int_eq(secrets_rotate(secrets, true, NULL), 0);
    static const size_t authorities[] = { 2, 2, 1 };
    for (size_t step = 0; step < ARRAY_COUNT(authorities); step++) {
        ck_assert_int_eq(secrets_rotation(secrets), ROTATION_TRUST + step);
        secrets_free(prepared("node1", "10.0.0.1"));
        AUTO_FREE char *now_trusted = text_of("ca.crt"), *now_shown = text_of("nodes/node1.crt");
        if (_i) { /* as if it had ended between two files */
            AUTO_FREE char *ca = text_format("%s/ca.crt", directory), *key = text_format("%s/ca.key", directory);
            const char *older = _i == 1 ? trusted : first_ca;
            ck_assert_int_eq(file_write(ca, older, strlen(older), 0600, false, NULL), 0);
            ck_assert_int_eq(step == 1 ? file_write(key, first_key, strlen(first_key), 0600, false, NULL) : 0, 0);
        }
        ck_assert_int_eq(secrets_rotate(secrets, true, NULL), 0); /* asked again, it goes on */
        secrets_free(prepared("node1", "10.0.0.1"));
        AUTO_FREE char *same_trusted = text_of("ca.crt"), *same_shown = text_of("nodes/node1.crt");
        ck_assert_str_eq(same_trusted, now_trusted);
        ck_assert_str_eq(same_shown, now_shown);
        ck_assert(trusts(trusted, now_shown) && trusts(now_trusted, shown) && trusts(now_trusted, now_shown));
        struct secrets *seen = secrets_open(directory, "x", NULL);
        ck_assert_uint_eq(secrets_authorities(seen), authorities[step]);
        secrets_free(seen);
        free(trusted);
        trusted = strdup(now_trusted);
        free(shown);
        shown = strdup(now_shown);
        ck_assert_int_eq(secrets_rotation_advance(secrets, NULL), 0);
    }
    ck_assert_int_eq(secrets_rotation(secrets), ROTATION_NONE);
    ck_assert(!trusts(trusted, first_shown));
    ck_assert(!trusts(first_ca, shown));
    AUTO_FREE char *key = text_of("ca.key"), *next = text_of("next.key"), *old = text_of("old.crt");
    ck_assert_str_ne(key, first_key);
    ck_assert_ptr_null(next);
    ck_assert_ptr_null(old);
    secrets_free(prepared("node1", "10.0.0.1"));
    AUTO_FREE char *same = text_of("nodes/node1.crt");
    ck_assert_str_eq(same, shown);
    secrets_free(secrets);
}
END_TEST

static void remove_named(const char *const *files, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        AUTO_FREE char *path = text_format("%s/%s", directory, files[i]);
        ck_assert_int_eq(unlink(path), 0);
    }
}

/* What is left after the loss: 0: the nodes' pairs, of which one is the client's; 1: nothing. 2: the first again, where
 * each step is cut short. All certificates are told from those before, whether or not these are known. */
START_TEST(an_authority_whose_key_is_lost_is_replaced_at_once)
{
    static const char *const gone[] = { "ca.key",        "client.crt",     "client.key",
                                        "nodes/node1.crt", "nodes/node1.key", "ca.crt" };
    static const char *const references[] = { "secret:ca/certificate", "secret:client/certificate",
                                              "secret:node/node1/certificate" };
    secrets_free(prepared("node1", "10.0.0.1"));
    AUTO_FREE char *first_ca = text_of("ca.crt"), *first_shown = text_of("nodes/node1.crt");
    AUTO_FREE char *first_key = text_of("nodes/node1.key");
    remove_named(gone, _i == 1 ? ARRAY_COUNT(gone) : 3);
    struct secrets *secrets = secrets_open(directory, "consensus-local-20260225-123456", NULL);
    ck_assert_int_eq(secrets_rotate(secrets, true, NULL), 0);
    ck_assert_int_eq(secrets_rotation(secrets), ROTATION_AT_ONCE);
    secrets_free(prepared("node1", "10.0.0.1"));
    AUTO_FREE char *ca = text_of("ca.crt"), *shown = text_of("nodes/node1.crt"), *client = text_of("client.crt");
    if (_i == 2) { /* as if it had ended when the next authority was there */
        AUTO_FREE char *path = text_format("%s/ca.crt", directory);
        ck_assert_int_eq(file_write(path, first_ca, strlen(first_ca), 0600, false, NULL), 0);
        remove_named(gone, 1);
    }
    ck_assert_int_eq(secrets_rotate(secrets, true, NULL), 0); /* asked again, it goes on */
    secrets_free(prepared("node1", "10.0.0.1"));
    AUTO_FREE char *same_ca = text_of("ca.crt"), *same_shown = text_of("nodes/node1.crt");
    ck_assert_str_eq(same_ca, ca);
    ck_assert_str_eq(same_shown, shown);
    ck_assert(trusts(ca, shown) && trusts(ca, client));
    ck_assert(!trusts(ca, first_shown) && !trusts(first_ca, shown));
    ck_assert_uint_eq(secrets_authorities(secrets), 1);
    for (size_t i = 0; i < ARRAY_COUNT(references); i++) {
        struct validity validity;
        ck_assert(secrets_validity(secrets, references[i], &validity));
        ck_assert_int_ne(validity.dates.first_until_ms, 0);
    }
    ck_assert_int_eq(secrets_rotation_advance(secrets, NULL), 0);
    ck_assert_int_eq(secrets_rotation(secrets), ROTATION_NONE);
    secrets_free(prepared("node1", "10.0.0.1"));
    AUTO_FREE char *last = text_of("nodes/node1.crt"), *key = text_of("nodes/node1.key"), *next = text_of("next.key");
    ck_assert_str_eq(last, shown);
    ck_assert_str_ne(key, first_key);
    ck_assert_ptr_null(next);
    ck_assert(!secrets_lack_authority(secrets));
    secrets_free(secrets);
}
END_TEST

/* Whoever goes on after the work has ended between two files that are removed keeps the new authority. */
START_TEST(an_authority_is_replaced_once)
{
    static const char *const gone[] = { "ca.key" };
    secrets_free(prepared("node1", "10.0.0.1"));
    remove_named(gone, 1);
    struct secrets *secrets = secrets_open(directory, "consensus-local-20260225-123456", NULL);
    ck_assert_int_eq(secrets_rotate(secrets, true, NULL), 0);
    secrets_free(prepared("node1", "10.0.0.1"));
    AUTO_FREE char *ca = text_of("ca.crt"), *shown = text_of("nodes/node1.crt"), *next = text_of("next.key");
    AUTO_FREE char *path = text_format("%s/next.key", directory);
    ck_assert_int_eq(unlink(path), 0);
    ck_assert_int_eq(mkdir(path, 0700), 0); /* can't be removed as a file */
    ck_assert_int_ne(secrets_rotation_advance(secrets, NULL), 0);
    ck_assert_int_eq(rmdir(path), 0);
    ck_assert_int_eq(file_write(path, next, strlen(next), 0600, false, NULL), 0);
    secrets_free(prepared("node1", "10.0.0.1"));
    AUTO_FREE char *same_ca = text_of("ca.crt"), *same_shown = text_of("nodes/node1.crt");
    ck_assert_str_eq(same_ca, ca);
    ck_assert_str_eq(same_shown, shown);
    ck_assert_int_eq(secrets_rotation_advance(secrets, NULL), 0);
    ck_assert_int_eq(secrets_rotation(secrets), ROTATION_NONE);
    secrets_free(secrets);
}
END_TEST

/* A key alone is no authority: what nodes trust is not known. */
START_TEST(an_authority_without_its_certificate_is_replaced_at_once)
{
    static const char *const gone[] = { "ca.crt" };
    secrets_free(prepared("node1", "10.0.0.1"));
    struct secrets *secrets = secrets_open(directory, "consensus-local-20260225-123456", NULL);
    ck_assert(secrets_have_authority(secrets));
    remove_named(gone, 1);
    ck_assert(!secrets_have_authority(secrets));
    ck_assert_int_eq(secrets_rotate(secrets, true, NULL), 0);
    ck_assert_int_eq(secrets_rotation(secrets), ROTATION_AT_ONCE);
    secrets_free(prepared("node1", "10.0.0.1"));
    ck_assert(secrets_have_authority(secrets));
    secrets_free(secrets);
}
END_TEST

START_TEST(removing_leaves_nothing_and_twice_is_fine)
{
    struct secrets *secrets = prepared("node1", "10.0.0.1");
    ck_assert_int_eq(secrets_remove(secrets, NULL), 0);
    ck_assert_int_ne(access(directory, F_OK), 0);
    ck_assert_int_eq(secrets_remove(secrets, NULL), 0);
    ck_assert_ptr_null(secrets_get(secrets, "secret:client/key", NULL, NULL));
    secrets_free(secrets);
}
END_TEST

#define MANY 200
START_TEST(many_nodes_are_made_once)
{
    static char storage[MANY][24];
    const char *names[MANY], *addresses[MANY];
    for (int i = 0; i < MANY; i++) {
        snprintf(storage[i], sizeof storage[i], "node/node%d", i + 1);
        names[i] = storage[i];
        addresses[i] = "10.0.0.1";
    }
    struct secrets *secrets = secrets_open(directory, "x", NULL);
    ck_assert_int_eq(secrets_renew(secrets, names, addresses, MANY, RENEW_NOTHING, NULL), 0);
    AUTO_FREE char *last = text_of("nodes/node200.crt");
    ck_assert_int_eq(secrets_renew(secrets, names, addresses, MANY, RENEW_NOTHING, NULL), 0);
    AUTO_FREE char *again = text_of("nodes/node200.crt");
    ck_assert_str_eq(last, again);
    secrets_free(secrets);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("pki");
    TCase *certificates = tcase_create("certificates");
    tcase_add_checked_fixture(certificates, set_up, tear_down);
    tcase_set_timeout(certificates, 60);
    tcase_add_test(certificates, a_node_certificate_serves_both_sides);
    tcase_add_test(certificates, a_node_without_an_address_is_named);
    tcase_add_test(certificates, a_group_shares_a_certificate_that_is_for_servers_only);
    tcase_add_loop_test(certificates, a_node_that_is_no_client_has_a_server_s_certificate, 0,
                        (int)ARRAY_COUNT(server_specs));
    tcase_add_test(certificates, the_client_certificate_is_for_clients_only);
    tcase_add_test(certificates, only_the_owner_may_read);
    tcase_add_test(certificates, what_fits_stays_and_new_addresses_renew);
    tcase_add_test(certificates, in_its_last_third_a_certificate_is_renewed);
    tcase_add_test(certificates, the_gateways_certificate_does_not_end_before_the_others);
    tcase_add_test(certificates, certificates_that_follow_at_once_end_later);
    tcase_add_test(certificates, the_authority_outlives_what_it_signs);
    tcase_add_loop_test(certificates, a_certificate_is_valid_at_once_whatever_the_clock_says, 0,
                        (int)ARRAY_COUNT(clock_errors_ms));
    tcase_add_test(certificates, what_is_not_valid_yet_is_made_again);
    tcase_add_test(certificates, a_lost_key_is_made_anew);
    tcase_add_test(certificates, without_the_authority_s_key_nothing_is_made);
    tcase_add_loop_test(certificates, what_a_loss_of_power_spoilt_is_made_anew, 0, 8);
    tcase_add_loop_test(certificates, wrong_references_give_nothing, 0, (int)ARRAY_COUNT(wrong_references));
    tcase_add_loop_test(certificates, node_names_cannot_leave_the_directory, 0, (int)ARRAY_COUNT(wrong_names));
    tcase_add_test(certificates, the_program_s_own_errors_of_openssl_stay);
    tcase_add_test(certificates, everybody_gets_a_new_key_once);
    tcase_add_loop_test(certificates, an_authority_takes_another_s_place_in_steps, 0, 3);
    tcase_add_loop_test(certificates, an_authority_whose_key_is_lost_is_replaced_at_once, 0, 3);
    tcase_add_test(certificates, an_authority_is_replaced_once);
    tcase_add_test(certificates, an_authority_without_its_certificate_is_replaced_at_once);
    tcase_add_test(certificates, removing_leaves_nothing_and_twice_is_fine);
    tcase_add_test(certificates, many_nodes_are_made_once);
    tcase_add_test(certificates, tokens_of_a_spec_are_made_once);
    suite_add_tcase(suite, certificates);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
