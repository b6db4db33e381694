/* debian.h - the words that the debian/ of a new plugin needs */
#ifndef SDK_TOOL_DEBIAN_H
#define SDK_TOOL_DEBIAN_H

/* "memories-provider-my-cloud" for the provider my_cloud. New string; NULL without memory, as for the next. */
char *debian_package_name(const char *kind, const char *name);
/* "NAME <ADDRESS>", from the variables that Debian's tools read, with placeholders for what they lack. */
char *debian_maintainer(const char *package);

#endif
