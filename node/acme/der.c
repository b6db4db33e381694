/* der.c - tags, lengths and values, see der.h */
#include "node/acme/der.h"

#include <string.h>

#include "common/base/base64.h"

#define LONG_LENGTH 0x80

bool der_from_pem(const char *text, const char *label, uint8_t bytes[DER_BYTES_MAX], struct der *der)
{
    const char *begin = strstr(text, label);
    if (!begin)
        return false;

    begin += strlen(label);
    const char *end = strstr(begin, "-----END ");
    der->at = bytes;
    return end && BASE64_COUNT_MAX(end - begin) <= DER_BYTES_MAX &&
           base64_decode(bytes, &der->left, begin, (size_t)(end - begin), BASE64_SPACES);
}

bool der_take(struct der *der, uint8_t tag, struct der *content)
{
    size_t head = 2;
    if (der->left < head || der->at[0] != tag)
        return false;

    size_t length = der->at[1];
    if (length >= LONG_LENGTH) {
        size_t digits = length - LONG_LENGTH;
        if (digits < 1 || digits > 2 || der->left < head + digits)
            return false;
        for (length = 0; digits--;)
            length = length << 8 | der->at[head++];
    }
    if (length > der->left - head)
        return false;

    const struct der inner = { der->at + head, length };
    *der = (struct der){ inner.at + length, der->left - head - length };
    if (content)
        *content = inner;
    return true;
}

size_t der_wrap(struct buffer *der, uint8_t tag, size_t begin)
{
    size_t length = der->length - begin;
    uint8_t head[4] = { tag };
    size_t head_bytes = 1;
    if (length > UINT8_MAX) {
        head[head_bytes++] = LONG_LENGTH + 2;
        head[head_bytes++] = (uint8_t)(length >> 8);
    } else if (length >= LONG_LENGTH) {
        head[head_bytes++] = LONG_LENGTH + 1;
    }
    head[head_bytes++] = (uint8_t)length;

    if (buffer_extend(der, head_bytes)) {
        memmove(der->data + begin + head_bytes, der->data + begin, length);
        memcpy(der->data + begin, head, head_bytes);
    }
    return begin;
}

size_t der_put(struct buffer *der, uint8_t tag, const void *bytes, size_t count)
{
    size_t begin = der->length;
    buffer_add_bytes(der, bytes, count);
    return der_wrap(der, tag, begin);
}
