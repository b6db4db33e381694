/* encode.c - digests for the names of configs and secrets */
#include <openssl/evp.h>
#include <string.h>

#include "common/base/hex.h"
#include "plugins/topologies/swarmed/swarmed.h"

/* Half of a SHA-256: the name of a config or secret has at most 64 characters. */
#define FINGERPRINT_BYTES 16

const char *encode_fingerprint(const struct swarm *swarm, const char *text)
{
    unsigned char digest[EVP_MAX_MD_SIZE];
    const char *whole = text ? plugin_format(swarm->call, "%s\n%s", swarm->deployment, text) : NULL;
    char *digits = plugin_allocate(swarm->call, 2 * FINGERPRINT_BYTES + 1);
    if (!whole || !digits || !EVP_Digest(whole, strlen(whole), digest, NULL, EVP_sha256(), NULL))
        return NULL;
    hex_write(digest, FINGERPRINT_BYTES, digits);
    return digits;
}
