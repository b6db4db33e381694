/* debian.h - the words that the debian/ of a new plugin needs */
#ifndef SDK_TOOL_DEBIAN_H
#define SDK_TOOL_DEBIAN_H

#include <stdint.h>

#define DEBIAN_DATE_BYTES 64

/* "memories-provider-my-cloud" for the provider my_cloud. New string; NULL without memory, as for the next. */
char *debian_package_name(const char *kind, const char *name);
/* "NAME <ADDRESS>", from the variables that Debian's tools read, with placeholders for what they lack. */
char *debian_maintainer(const char *package);
/* As a changelog has it (RFC 5322). */
void debian_date(int64_t time_ms, char text[DEBIAN_DATE_BYTES]);

#endif
