/* sealing.c - encrypts a backup with a passphrase, see sealing.h */
#include "operations/archive/sealing.h"

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/hex.h"
#include "operations/archive/format.h"

#define COST_MAX 20 /* 1 GiB */
#define SCRYPT_R 8
#define SCRYPT_P 1
#define SCRYPT_BYTES_MAX (UINT64_C(2048) << COST_MAX)

#define SALT_BYTES 16
#define CHECK_BYTES 16
#define SUM_BYTES 4

#define LINE_BEGIN BACKUP_MAGIC "%c scrypt "

struct sealing {
    unsigned char key[GCM_KEY_BYTES];
    uint64_t chunks; /* how many are done */
};

/* ---- The first line: "memories-backup FORMAT scrypt COST SALT CHECK SUM" ---- */

/* The check tells whether a passphrase is right. The sum of the line tells a damaged line from a wrong passphrase. */
struct parameters {
    char format;
    unsigned cost;
    char salt[2 * SALT_BYTES + 1];
    char check[2 * CHECK_BYTES + 1];
};

static void print_line(const struct parameters *parameters, char line[SEALING_LINE_BYTES])
{
    char sum[2 * SUM_BYTES + 1];
    snprintf(line, SEALING_LINE_BYTES, LINE_BEGIN "%u %s %s", parameters->format, parameters->cost, parameters->salt,
             parameters->check);
    size_t length = strlen(line);
    sha256_hex(line, length, sum, sizeof sum);
    snprintf(line + length, SEALING_LINE_BYTES - length, " %s\n", sum);
}

static int parse_line(const char *line, struct parameters *parameters, const char *name, memories_error **error)
{
    char again[SEALING_LINE_BYTES] = "";
    *parameters = (struct parameters){ 0 };
    if (sscanf(line, LINE_BEGIN "%2u %32[0-9a-f] %32[0-9a-f]", &parameters->format, &parameters->cost, parameters->salt,
               parameters->check) == 4)
        print_line(parameters, again);
    if (strcmp(line, again) != 0 || !parameters->cost)
        return backup_refuse(name, "is damaged at its beginning", error);
    return parameters->cost > COST_MAX
               ? backup_refuse(name, "requires more than 1 GiB of memory to derive its key from the passphrase", error)
               : 0;
}

int sealing_check_line(const char *line, const char *name, memories_error **error)
{
    struct parameters parameters;
    return parse_line(line, &parameters, name, error);
}

/* ---- The key ---- */

/* Makes the key of the passphrase, and sets the check that belongs to it. */
static struct sealing *derive(const char *passphrase, struct parameters *parameters, memories_error **error)
{
    unsigned char derived[GCM_KEY_BYTES + CHECK_BYTES] = { 0 };
    struct sealing *sealing = calloc(1, sizeof *sealing);
    bool is_made = sealing && EVP_PBE_scrypt(passphrase, strlen(passphrase), (const unsigned char *)parameters->salt,
                                             strlen(parameters->salt), UINT64_C(1) << parameters->cost, SCRYPT_R,
                                             SCRYPT_P, SCRYPT_BYTES_MAX, derived, sizeof derived) == 1;
    if (is_made)
        memcpy(sealing->key, derived, sizeof sealing->key);
    hex_write(derived + GCM_KEY_BYTES, CHECK_BYTES, parameters->check);
    OPENSSL_cleanse(derived, sizeof derived);
    if (is_made)
        return sealing;
    sealing_free(sealing);
    error_set(error, MEMORIES_FAILED, "can't derive a key from the passphrase");
    error_cause(error, "key derivation requires OpenSSL's scrypt, and %u MiB of memory",
                (1u << parameters->cost) / 1024);
    return NULL;
}

struct sealing *sealing_new(const char *passphrase, unsigned cost, char format, char line[SEALING_LINE_BYTES],
                            memories_error **error)
{
    struct parameters parameters = { .format = format, .cost = cost };
    if (random_hex(parameters.salt, sizeof parameters.salt, error))
        return NULL;
    struct sealing *sealing = derive(passphrase, &parameters, error);
    print_line(&parameters, line);
    return sealing;
}

int sealing_open(struct sealing **sealing, const char *line, const char *passphrase, const char *name,
                 memories_error **error)
{
    struct parameters written;
    int failed = parse_line(line, &written, name, error);
    if (failed)
        return failed;
    struct parameters found = written;
    struct sealing *derived = derive(passphrase, &found, error);
    if (!derived)
        return MEMORIES_FAILED;
    if (!strcmp(found.check, written.check)) {
        *sealing = derived;
        return 0;
    }
    sealing_free(derived);
    return error_with_hint(error, MEMORIES_DENIED,
                           "provide the passphrase that the backup was encrypted with; there is no other "
                           "way to decrypt it",
                           "the passphrase of %s is wrong", name);
}

void sealing_free(struct sealing *sealing)
{
    if (sealing)
        OPENSSL_cleanse(sealing->key, sizeof sealing->key);
    free(sealing);
}

/* ---- Chunks ---- */

bool sealing_apply(struct sealing *sealing, enum gcm_direction direction, unsigned char *chunk, size_t count)
{
    unsigned char nonce[GCM_NONCE_BYTES] = { 0 };
    for (size_t i = 0; i < sizeof sealing->chunks; i++)
        nonce[GCM_NONCE_BYTES - 1 - i] = (unsigned char)(sealing->chunks >> 8 * i);
    sealing->chunks++;
    return gcm_apply(direction, sealing->key, nonce, chunk, chunk, count, chunk + count);
}

void sealing_skip(struct sealing *sealing, uint64_t chunks)
{
    sealing->chunks += chunks;
}
