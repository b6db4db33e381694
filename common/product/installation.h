/*
 * installation.h - where the other parts of memories are, also after the prefix was moved
 *
 * The program, library or plugin that asks looks where its own file lies. If that is PREFIX/bin, PREFIX/lib or their
 * like for another PREFIX than the configured one, the answer is below that PREFIX. Nothing is remembered, so a process
 * that runs while the prefix is renamed follows it.
 *
 * The variables are for a tree that is not installed. A set-id program ignores them, and its own place too: its caller
 * could choose both.
 */
#ifndef COMMON_PRODUCT_INSTALLATION_H
#define COMMON_PRODUCT_INSTALLATION_H

#include <limits.h>

struct installed_directory {
    char path[PATH_MAX];
};

/* Of memories-node, memories-agent and their like; or MEMORIES_LIBEXEC_DIR, if that is absolute. */
struct installed_directory installed_helpers(void);
/* What to do about a helper that is not there. package: the Debian package that has it, as a string literal. */
#define MISSING_HELPER_HINT(package) \
    "reinstall it (apt-get reinstall " package ", or make install), or point MEMORIES_LIBEXEC_DIR at its directory"

/* Of the programs and images that are brought to nodes; or MEMORIES_IMAGE_DIR, if that is absolute. */
struct installed_directory installed_images(void);
/* Formats for one that is not there: the problem, which goes on with who needs it, and the hint. %s: its package. */
#define MISSING_PACKAGE "this machine lacks the package %s, which "
#define MISSING_PACKAGE_HINT "install it: apt-get install %s"

/* Of what `memories-plugin new` writes projects from; or MEMORIES_TEMPLATE_DIR. */
struct installed_directory installed_templates(void);

/* Of the examples that the trial deploys; or MEMORIES_EXAMPLE_DIR, if that is absolute. */
struct installed_directory installed_examples(void);

/* Of the libraries and programs that only the portable tarball has, see bundle.h. */
struct installed_directory installed_bundle(void);

/* MEMORIES_PLUGIN_PATH is a list, which the loader reads. */
struct installed_directory installed_plugins(void);
/* "KIND-NAME" of each plugin that has a package memories-KIND-NAME, and then NULL; made of debian/control. */
extern const char *const packaged_plugins[];

#endif
