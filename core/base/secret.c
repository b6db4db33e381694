/* secret.c - "secret:db-password": a text in a configuration that stands for a secret */
#include "core/base/secret.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "common/base/text.h"
#include "common/product/specifiers.h"

#define PREFIX "secret:"

bool secret_is_name(const char *name)
{
    size_t length = 0;
    for (; name[length]; length++)
        if (!isalnum((unsigned char)name[length]) && (!length || !strchr("_.-", name[length])))
            return false;
    return length > 0 && length <= SECRET_NAME_BYTES_MAX;
}

bool secret_looks_like_one(const char *text)
{
    return !strncmp(text, PREFIX, strlen(PREFIX));
}

const char *secret_name(const char *text)
{
    const char *name = text && secret_looks_like_one(text) ? text + strlen(PREFIX) : NULL;
    return name && secret_is_name(name) ? name : NULL;
}

bool secret_next_insert(struct secret_insert *insert)
{
    const char *begin = specifiers_find_secret(insert->end);
    if (!begin)
        return false;
    const char *name = begin + strlen(SPECIFIER_SECRET), *rest = name + strcspn(name, ":}");
    *insert = (struct secret_insert){ .begin = begin, .end = name, .is_for_url = text_begins_with(rest, ":url}") };
    if (rest - name <= SECRET_NAME_BYTES_MAX && (insert->is_for_url || *rest == '}'))
        memcpy(insert->name, name, (size_t)(rest - name));
    if (secret_is_name(insert->name))
        insert->end = strchr(rest, '}') + 1;
    else
        insert->name[0] = '\0';
    return true;
}

struct secret_key secret_content_key(const char *name)
{
    struct secret_key key;
    snprintf(key.text, sizeof key.text, "%s" SECRET_CONTENT_SUFFIX, name);
    return key;
}
