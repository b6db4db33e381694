/* gateway.c - the certificate of a deployment's gateways, see gateway.h */
#include "operations/pki/gateway.h"

#include <arpa/inet.h>
#include <string.h>

#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include "common/base/buffer.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/pki/certificate.h"
#include "operations/pki/secrets.h"

#define DAY_MS INT64_C(86400000)

/* text may be NULL. */
static X509 *read_first(const char *text)
{
    AUTO_STREAM BIO *memory = text ? BIO_new_mem_buf(text, -1) : NULL;
    return memory ? PEM_read_bio_X509(memory, NULL, NULL, NULL) : NULL;
}

static bool has_all(X509 *certificate, json_object *addresses)
{
    json_each_string(addresses, address)
        if (X509_check_ip_asc(certificate, address, 0) != 1 && X509_check_host(certificate, address, 0, 0, NULL) != 1)
            return false;
    return true;
}

static void append_own(struct buffer *list, X509 *certificate)
{
    GENERAL_NAMES *names = X509_get_ext_d2i(certificate, NID_subject_alt_name, NULL, NULL);
    for (int i = 0; i < sk_GENERAL_NAME_num(names); i++) {
        const GENERAL_NAME *name = sk_GENERAL_NAME_value(names, i);
        int bytes = name->type == GEN_IPADD ? ASN1_STRING_length(name->d.iPAddress) : 0;
        char address[INET6_ADDRSTRLEN];
        if ((bytes == 4 || bytes == 16) && inet_ntop(bytes == 4 ? AF_INET : AF_INET6,
                                                     ASN1_STRING_get0_data(name->d.iPAddress), address, sizeof address))
            buffer_printf(list, "%s,", address);
        if (name->type == GEN_DNS)
            buffer_printf(list, "%.*s,", ASN1_STRING_length(name->d.dNSName), ASN1_STRING_get0_data(name->d.dNSName));
    }
    GENERAL_NAMES_free(names);
}

/* One that was made for new addresses ends later than the others, and would not be due when these are renewed. It would
 * then end first, and `status` warns only of them. */
static bool ends_first(const struct secrets *secrets, const char *reference)
{
    struct dates own, client;
    return secrets_dates(secrets, reference, &own) && secrets_dates(secrets, "secret:client/certificate", &client) &&
           own.until_ms + DAY_MS < client.until_ms;
}

int gateway_prepare(struct secrets *secrets, const char *group, json_object *addresses, enum secrets_renewal renewal,
                    memories_error **error)
{
    AUTO_FREE char *holder = text_format("group/%s", group);
    AUTO_FREE char *reference = text_format("secret:group/%s/certificate", group);
    if (!holder || !reference)
        return error_no_memory(error);
    struct buffer list = { 0 };
    KEEP_OPENSSL_ERRORS;
    AUTO_X509 X509 *present = read_first(secrets_get(secrets, reference, NULL, NULL));
    if (present && has_all(present, addresses))
        append_own(&list, present);
    else
        json_each_string(addresses, address)
            buffer_printf(&list, "%s,", address);
    AUTO_FREE char *text = buffer_take(&list);
    if (!text)
        return error_no_memory(error);
    return secrets_renew_holder(secrets, holder, text, ends_first(secrets, reference) ? RENEW_ALL : renewal, error);
}

/* ---- The user's own ---- */

const char *gateway_site_fault(const char *pem)
{
    static char no_passphrase[] = "";
    KEEP_OPENSSL_ERRORS;
    AUTO_STREAM BIO *first = BIO_new_mem_buf(pem, -1), *second = BIO_new_mem_buf(pem, -1);
    AUTO_X509 X509 *certificate = first ? PEM_read_bio_X509(first, NULL, NULL, no_passphrase) : NULL;
    AUTO_PKEY EVP_PKEY *key = second ? PEM_read_bio_PrivateKey(second, NULL, NULL, no_passphrase) : NULL;
    if (strstr(pem, "----------BEGIN"))
        return "the PEM text lacks a line break between two of its blocks";
    if (!certificate)
        return "the text contains no certificate in PEM format";
    if (!key)
        return "the PEM text contains no private key, or the key is protected by a passphrase";
    if (X509_check_private_key(certificate, key) != 1)
        return "the private key does not match the first certificate in the PEM text";
    return NULL;
}

struct dates gateway_site_dates(const char *pem)
{
    KEEP_OPENSSL_ERRORS;
    AUTO_X509 X509 *certificate = read_first(pem);
    return certificate ? dates_of(certificate) : (struct dates){ 0 };
}

const char *gateway_site_lacks(const char *pem, json_object *names)
{
    KEEP_OPENSSL_ERRORS;
    AUTO_X509 X509 *certificate = read_first(pem);
    json_each_string_while(names, name, certificate)
        if (X509_check_host(certificate, name, 0, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS, NULL) != 1)
            return name;
    return NULL;
}
