/* diagnosis.c - formats a diagnosis, see diagnosis.h */
#include "node/acme/diagnosis.h"

#include <ctype.h>

#include "common/base/variadic.h"

const char *cause_name(enum cause cause)
{
    static const char *const names[CAUSE_COUNT] = { NULL, "dns", "aaaa", "port", "authority", "client" };
    return names[cause];
}

/* The text quotes other servers, and ends up in terminals. */
bool diagnosis_set(struct diagnosis *diagnosis, enum cause cause, const char *format, ...)
{
    char raw[sizeof diagnosis->text], *end = diagnosis->text;
    VARIADIC_WRITE(raw, sizeof raw, format);
    for (const unsigned char *at = (unsigned char *)raw; *at; at++) {
        if (!isspace(*at))
            *end++ = *at > ' ' && *at <= '~' ? (char)*at : '?';
        else if (at[1] && !isspace(at[1]))
            *end++ = ' ';
    }
    *end = '\0';
    diagnosis->cause = cause;
    return false;
}
