/* public_key.c - reads a public key of ssh, see logins.h */
#include "plugins/common/cloud/prepare/logins.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/encoding.h"
#include "sdk/kit/plugin.h"

#define SPACE " \t\r\n"
#define RSA_BITS_LEAST 1024 /* sshd's RequiredRSASize */
#define FIELDS_MAX 3
#define WHOLE_LINE "give the whole line of the .pub file"

static const struct public_key_fault
    private_key = { "is a private key", "give the public key, which ssh-keygen -y -f FILE prints" },
    other_format = { "is not in OpenSSH format", "convert the key with ssh-keygen -i -f FILE (PEM: -m PKCS8)" },
    several_lines = { "has several lines", "give each SSH key as one item of the list, on one line" },
    no_type = { "does not begin with a key type that sshd accepts, such as ssh-ed25519 or ssh-rsa",
                WHOLE_LINE ", not the file name" },
    damaged = { "is truncated or damaged", WHOLE_LINE },
    too_short = { "is an RSA key that is too short for sshd", "create a new key with: ssh-keygen -t ed25519" };

/* The fields that follow the type's name in a key's data (RFC 4253, 5656, 8709; OpenSSH's PROTOCOL.u2f). */
static const struct type {
    const char *name;
    size_t fields;
    size_t key_field, key_bytes; /* which of them is the key itself, and its length; 0 bytes: an RSA modulus */
} types[] = {
    { "ssh-ed25519", 1, 0, 32 },
    { "ssh-rsa", 2, 1, 0 },
    { "ecdsa-sha2-nistp256", 2, 1, 65 },
    { "ecdsa-sha2-nistp384", 2, 1, 97 },
    { "ecdsa-sha2-nistp521", 2, 1, 133 },
    { "sk-ssh-ed25519@openssh.com", 2, 0, 32 },
    { "sk-ecdsa-sha2-nistp256@openssh.com", 3, 1, 65 },
};

struct bytes {
    const unsigned char *at;
    size_t count;
};

const char *public_key_trim(struct memories_call *call, const char *text)
{
    text += strspn(text, SPACE);
    text += strncmp(text, ENCODING_MARK, strlen(ENCODING_MARK)) ? 0 : strlen(ENCODING_MARK);
    text += strspn(text, SPACE);
    size_t length = strlen(text);
    while (length && strchr(SPACE, text[length - 1]))
        length--;
    return plugin_format(call, "%.*s", (int)length, text);
}

static bool is_named(const struct type *type, const void *name, size_t length)
{
    return strlen(type->name) == length && !memcmp(type->name, name, length);
}

/* A field is four bytes of length, and so many bytes. */
static bool take_field(struct bytes *data, struct bytes *field)
{
    if (data->count < 4)
        return false;
    size_t count = (size_t)data->at[0] << 24 | (size_t)data->at[1] << 16 | (size_t)data->at[2] << 8 | data->at[3];
    if (count > data->count - 4)
        return false;
    *field = (struct bytes){ data->at + 4, count };
    *data = (struct bytes){ field->at + count, data->count - 4 - count };
    return true;
}

static size_t bits_of(struct bytes number)
{
    size_t bits = number.count * 8;
    for (size_t i = 0; bits && !(number.at[i / 8] & 0x80u >> i % 8); i++)
        bits--;
    return bits;
}

static const struct public_key_fault *read_data(const struct type *type, struct bytes data, struct public_key *key)
{
    struct bytes name, fields[FIELDS_MAX] = { 0 };
    if (!take_field(&data, &name) || !is_named(type, name.at, name.count))
        return &damaged;
    for (size_t i = 0; i < type->fields; i++)
        if (!take_field(&data, &fields[i]))
            return &damaged;
    if (data.count || (type->key_bytes && fields[type->key_field].count != type->key_bytes))
        return &damaged;
    *key = (struct public_key){ type->name, type->key_bytes ? 0 : bits_of(fields[type->key_field]) };
    return type->key_bytes || key->bits >= RSA_BITS_LEAST ? NULL : &too_short;
}

const struct public_key_fault *public_key_read(struct memories_call *call, const char *line, struct public_key *key)
{
    if (strstr(line, "PRIVATE KEY-") || strstr(line, "PuTTY-User-Key-File"))
        return &private_key;
    if (*line == '-')
        return &other_format;
    if (strchr(line, '\n'))
        return &several_lines;
    size_t length = strcspn(line, SPACE);
    const char *encoded = line + length + strspn(line + length, SPACE);
    for (const struct type *type = types; type < types + ARRAY_COUNT(types); type++) {
        if (!is_named(type, line, length))
            continue;
        struct bytes data = { 0 };
        data.at = plugin_base64_decode(call, encoded, strcspn(encoded, SPACE), 0, &data.count);
        return data.at ? read_data(type, data, key) : &damaged;
    }
    return &no_type;
}
