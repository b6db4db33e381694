/* debian.c - the words that the debian/ of a new plugin needs, see debian.h */
#include "sdk/tool/debian.h"

#include <stdlib.h>
#include <string.h>

#include "common/base/text.h"
#include "core/base/cleanup.h"

/* A package's name has no "_" (Debian Policy, 5.6.1), and apt takes a "-" at its end for the wish to remove it. */
char *debian_package_name(const char *kind, const char *name)
{
    size_t length = strlen(name);
    while (length && name[length - 1] == '_')
        length--;
    char *package = text_format("memories-%s-%.*s", kind, (int)length, name);
    for (char *at = package; at && (at = strchr(at, '_'));)
        *at = '-';
    return package;
}

/* NULL unless it is one line. */
static const char *line_in(const char *variable)
{
    const char *value = secure_getenv(variable);
    return value && *value && !strpbrk(value, "\r\n") ? value : NULL;
}

/* DEBEMAIL may have a name before the address, over which DEBFULLNAME goes: see dch(1). */
char *debian_maintainer(const char *package)
{
    const char *name = line_in("DEBFULLNAME"), *mail = line_in("DEBEMAIL");
    if (!mail)
        mail = line_in("EMAIL");
    const char *bracket = mail ? strchr(mail, '<') : NULL;
    if (!name && bracket && bracket > mail)
        return strdup(mail);
    AUTO_FREE char *authors = text_format("The authors of %s", package);
    const char *address = bracket ? bracket + 1 : mail ? mail : "nobody@example.invalid";
    return authors ? text_format("%s <%.*s>", name ? name : authors, (int)strcspn(address, ">"), address) : NULL;
}
