/* architecture.c - which of the installation's programs are for which processor (docs/operating/install.md) */
#include "common/product/architecture.h"

#include <elf.h>
#include <fcntl.h>
#include <limits.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "common/base/cleanup.h"
#include "common/base/fs.h"
#include "common/base/text.h"
#include "common/product/bundle.h"
#include "common/product/installation.h"
#include "common/product/names.h"

const char *architecture_own(void)
{
    struct utsname system;
    if (uname(&system))
        return NULL;
    if (!strcmp(system.machine, "aarch64"))
        return "arm64";
    return !strcmp(system.machine, "x86_64") ? "x86_64" : NULL;
}

bool architecture_has(const char *architecture, const char *name)
{
    char path[PATH_MAX];
    return architecture &&
           snprintf(path, sizeof path, "%s/%s/%s", installed_images().path, architecture, name) < PATH_MAX &&
           !access(path, F_OK);
}

const char *architecture_choose(const char *architecture, const char *name)
{
    if (architecture_has(architecture, name))
        return architecture;
    return architecture_has(architecture_own(), name) ? architecture_own() : NULL;
}

char *architecture_path(const char *architecture, const char *name)
{
    const char *directory = architecture_choose(architecture, name);
    return directory ? text_format("%s/%s/%s", installed_images().path, directory, name)
                     : text_format("%s/%s", installed_images().path, name);
}

const char *architecture_of_program(const char *path)
{
    unsigned char header[sizeof(Elf64_Ehdr)];
    AUTO_FD int file = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    if (file < 0 || read(file, header, sizeof header) != sizeof header || memcmp(header, ELFMAG, SELFMAG))
        return NULL;
    const unsigned char *field = header + offsetof(Elf64_Ehdr, e_machine);
    int machine = field[0] | field[1] << 8;
    return machine == EM_X86_64 ? "x86_64" : machine == EM_AARCH64 ? "arm64" : NULL;
}

/* `make install` and quickstart.sh write the file. Debian's packages lack it. */
char *architecture_remedy(const char *architecture)
{
    AUTO_FREE char *path = architecture_path(NULL, "cross-command");
    AUTO_FREE char *written = path ? fs_read(AT_FDCWD, path, PATH_MAX, NULL) : NULL;
    const char *command = written ? written : "sudo apt-get install memories-server-cross";
    return text_format("install the build for %s with `%.*s`", architecture, (int)strcspn(command, "\n"), command);
}

char *architecture_package_remedy(const char *architecture, const char *package)
{
    if (!bundle_exists())
        return text_format(MISSING_PACKAGE_HINT, package);
    if (strcmp(package, WORKER_NAME))
        return strdup("unpack the tarball of memories again");

    return text_format("unpack " WORKER_NAME "-" PACKAGE_VERSION
                       "-%s.tar.xz in the same directory as the tarball of memories",
                       architecture ? architecture : architecture_own());
}
