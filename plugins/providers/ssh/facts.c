/* facts.c - reads what a script has printed on a host, see facts.h */
#include "facts.h"

#include <string.h>

#define MARK "\nmemories-fact "
#define VALUE_BYTES_MAX 300

const char *facts_next(struct memories_call *call, const char **cursor, const char *name)
{
    for (const char *line; name && (line = text_after(strstr(*cursor, MARK), MARK));) {
        const char *end = *cursor = line + strcspn(line, "\n"), *rest = text_after(line, name);
        if (!*end || !rest || rest > end || (rest != end && *rest++ != ' '))
            continue;
        char *value =
            plugin_format(call, "%.*s", end - rest < VALUE_BYTES_MAX ? (int)(end - rest) : VALUE_BYTES_MAX, rest);
        for (char *at = value; at && *at; at++)
            if (*at < ' ' || *at > '~')
                *at = '?';
        return value;
    }
    return NULL;
}

const char *host_fact(struct memories_call *call, const struct host *host, const char *name)
{
    const char *cursor = host->login->result->output;
    return facts_next(call, &cursor, name);
}
