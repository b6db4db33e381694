/* shipper.c - the only identity that receivers accept, see pki.h */
#include "operations/pki/pki.h"

#include <stdlib.h>
#include <string.h>

#include <openssl/pem.h>

#include "common/base/text.h"
#include "operations/pki/certificate.h"

/* No node's name has a space. A long transfer and a release command have to fit into its days. */
static const struct profile profile = { .common_name = "memories shipper",
                                        .constraints = "critical,CA:FALSE",
                                        .key_usage = "critical,digitalSignature",
                                        .extended_usage = "clientAuth",
                                        .days = 7 };

/* What was written, as a new string. The memory is empty afterwards. */
static char *take_text(BIO *memory)
{
    char *bytes = NULL;
    long count = BIO_get_mem_data(memory, &bytes);
    char *text = count > 0 ? strndup(bytes, (size_t)count) : NULL;
    (void)BIO_reset(memory);
    return text;
}

bool shipper_make(struct shipper *shipper, EVP_PKEY *ca_key, X509 *ca_certificate)
{
    const struct pair ca = { ca_key, ca_certificate };
    AUTO_PKEY EVP_PKEY *key = EVP_EC_gen("P-256");
    AUTO_X509 X509 *certificate = key ? certificate_make(key, &profile, &ca, NULL, 0) : NULL;
    BIO *memory = certificate ? BIO_new(BIO_s_secmem()) : NULL;
    if (memory && PEM_write_bio_X509(memory, certificate))
        shipper->certificate = take_text(memory);
    if (shipper->certificate && PEM_write_bio_PrivateKey(memory, key, NULL, NULL, 0, NULL, NULL))
        shipper->key = take_text(memory);
    BIO_free(memory);
    return shipper->key;
}

void shipper_clear(struct shipper *shipper)
{
    text_wipe(&shipper->key);
    free(shipper->certificate);
}
