/* installation.c - where the other parts of memories are, see installation.h; product.mk defines the directories */
#include "common/product/installation.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/stat.h>
#include <unistd.h>

#include "common/base/cleanup.h"

/* Where the files are installed that this code is linked into. If one ends like another, the longer comes first. */
static const char *const homes[] = { PLUGINDIR, PKGLIBEXECDIR, LIBDIR, BINDIR };

/*
 * The path of the file that this code is mapped from, without symbolic links. New string, or NULL.
 * Not by dladdr: it has argv[0] for a program, and for a library the path that was right when it was loaded.
 */
static char *own_file(void)
{
    const uintptr_t here = (uintptr_t)own_file;
    AUTO_FILE FILE *maps = fopen("/proc/self/maps", "re");
    if (!maps)
        return NULL;
    AUTO_FREE char *line = NULL;
    const char *path = NULL;
    for (size_t size = 0; !path && getline(&line, &size, maps) > 0;) {
        uintptr_t start, end;
        if (sscanf(line, "%" SCNxPTR "-%" SCNxPTR, &start, &end) == 2 && start <= here && here < end)
            path = strchr(line, '/');
    }
    return path ? strndup(path, strcspn(path, "\n")) : NULL;
}

/* "/lib" for PREFIX/lib. NULL for a directory elsewhere, which does not move with the prefix. */
static const char *below_prefix(const char *directory)
{
    size_t length = strlen(PREFIX);
    return strncmp(directory, PREFIX, length) == 0 && directory[length] == '/' ? directory + length : NULL;
}

static bool join(char path[PATH_MAX], const char *first, const char *second)
{
    return snprintf(path, PATH_MAX, "%s%s", first, second) < PATH_MAX;
}

/* Whether the configured place leads to the file, if only by symbolic links: others' plugins are there, too. */
static bool is_at_home(const char *file, const char *home)
{
    char configured[PATH_MAX], real[PATH_MAX];
    return join(configured, home, strrchr(file, '/')) && realpath(configured, real) && strcmp(real, file) == 0;
}

/* The prefix that this code's file was moved to. New string, or NULL if there is none. */
static char *moved_prefix(void)
{
    AUTO_FREE char *file = getauxval(AT_SECURE) ? NULL : own_file();
    if (!file)
        return NULL;
    size_t length = (size_t)(strrchr(file, '/') - file);
    for (size_t i = 0; i < ARRAY_COUNT(homes); i++) {
        const char *tail = below_prefix(homes[i]);
        if (tail && strlen(tail) <= length && memcmp(file + length - strlen(tail), tail, strlen(tail)) == 0)
            return is_at_home(file, homes[i]) ? NULL : strndup(file, length - strlen(tail));
    }
    return NULL;
}

/* A program in /tmp/bin must not run what anybody can put into /tmp/libexec. */
static bool is_closed_to_others(const char *prefix)
{
    struct stat info;
    return stat(*prefix ? prefix : "/", &info) == 0 && !(info.st_mode & S_IWOTH);
}

static struct installed_directory exactly(const char *path)
{
    struct installed_directory directory;
    snprintf(directory.path, sizeof directory.path, "%s", path);
    return directory;
}

/* A file that was copied alone, such as the library into another program's lib, goes on using the installation. */
static struct installed_directory locate_below(const char *prefix, const char *configured)
{
    const char *tail = below_prefix(configured);
    struct installed_directory moved;
    if (!prefix || !tail || !join(moved.path, prefix, tail))
        return exactly(configured);
    return access(moved.path, F_OK) == 0 || access(configured, F_OK) != 0 ? moved : exactly(configured);
}

static struct installed_directory locate(const char *configured)
{
    AUTO_FREE char *prefix = moved_prefix();
    return locate_below(prefix && is_closed_to_others(prefix) ? prefix : NULL, configured);
}

/* A relative path would mean something else to a node, which has a working directory of its own. */
static struct installed_directory absolute_or_locate(const char *variable, const char *configured)
{
    const char *given = secure_getenv(variable);
    return given && *given == '/' ? exactly(given) : locate(configured);
}

struct installed_directory installed_helpers(void)
{
    return absolute_or_locate("MEMORIES_LIBEXEC_DIR", PKGLIBEXECDIR);
}

struct installed_directory installed_images(void)
{
    return absolute_or_locate("MEMORIES_IMAGE_DIR", IMAGEDIR);
}

struct installed_directory installed_templates(void)
{
    const char *given = secure_getenv("MEMORIES_TEMPLATE_DIR");
    return given && *given ? exactly(given) : locate(TEMPLATEDIR);
}

struct installed_directory installed_examples(void)
{
    return absolute_or_locate("MEMORIES_EXAMPLE_DIR", EXAMPLEDIR);
}

struct installed_directory installed_bundle(void)
{
    return locate(LIBDIR "/memories/bundled");
}

/* Without an installation to fall back on, the loader gets the open prefix, and explains why it refuses those plugins.
 */
struct installed_directory installed_plugins(void)
{
    if (access(PLUGINDIR, F_OK) == 0)
        return locate(PLUGINDIR);

    AUTO_FREE char *prefix = moved_prefix();
    return locate_below(prefix, PLUGINDIR);
}
