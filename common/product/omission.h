/*
 * omission.h - the parts that configure's switches have omitted from this installation (docs/sdk/building.md)
 *
 * `make install` lists them in the file `omitted` of installed_images(), so that a plugin which was built separately
 * finds them too. A complete build has no such file, even if some of its Debian packages are not installed.
 */
#ifndef COMMON_PRODUCT_OMISSION_H
#define COMMON_PRODUCT_OMISSION_H

/* The texts of an error. Both name the switch. */
struct omission {
    char problem[160];
    char hint[160];
};

/* Returns whether a program, such as "memories-server", was omitted, and if so fills *omission. name may be NULL. */
bool omission_of_program(const char *name, struct omission *omission);

/* The same for a plugin. kind is "provider" or "topology". */
bool omission_of_plugin(const char *kind, const char *name, struct omission *omission);

#endif
