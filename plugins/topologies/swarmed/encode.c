/* encode.c - digests for the names of configs, secrets and images */
#include <openssl/evp.h>
#include <string.h>

#include "common/base/hex.h"
#include "plugins/topologies/swarmed/swarmed.h"

/* Half of a SHA-256: the name of a config or secret has at most 64 characters. */
#define FINGERPRINT_BYTES 16

const char *encode_digest(struct memories_call *call, const char *text)
{
    unsigned char digest[EVP_MAX_MD_SIZE];
    char *digits = plugin_allocate(call, 2 * FINGERPRINT_BYTES + 1);
    if (!text || !digits || !EVP_Digest(text, strlen(text), digest, NULL, EVP_sha256(), NULL))
        return NULL;
    hex_write(digest, FINGERPRINT_BYTES, digits);
    return digits;
}

const char *encode_fingerprint(const struct swarm *swarm, const char *text)
{
    return encode_digest(swarm->call, text ? plugin_format(swarm->call, "%s\n%s", swarm->deployment, text) : NULL);
}
