/*
 * architecture.h - which of the installation's programs are for which processor (docs/operating/install.md)
 *
 * Those for this machine lie in installed_images().path. Below it, a directory such as "arm64" has those for another
 * one. The portable tarball has such a directory for this machine too.
 */
#ifndef COMMON_PRODUCT_ARCHITECTURE_H
#define COMMON_PRODUCT_ARCHITECTURE_H

/* "x86_64" or "arm64". NULL for one that the kernel and images may name differently, such as armv7l and arm. */
const char *architecture_own(void);

/* Whether the directory of this architecture has the file or folder. architecture: may be NULL. */
bool architecture_has(const char *architecture, const char *name);

/* The directory from which architecture_path takes the file or folder; NULL: installed_images().path itself. */
const char *architecture_choose(const char *architecture, const char *name);

/* The file or folder for this architecture, or else the one for this machine. New string; NULL without memory. */
char *architecture_path(const char *architecture, const char *name);

/* "x86_64" or "arm64"; NULL if the file is a program for neither, or can't be read. */
const char *architecture_of_program(const char *path);

/* How to add the programs for this architecture, with the command that fits the installation. New string, or NULL. */
char *architecture_remedy(const char *architecture);

/* How to add a missing program for nodes, by the name of its package. New string, or NULL. architecture: may be NULL.
 */
char *architecture_package_remedy(const char *architecture, const char *package);

#endif
