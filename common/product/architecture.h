/*
 * architecture.h - which of the installation's programs are for which processor (docs/install.md)
 *
 * Those for this machine lie in installed_images().path. Below it, a directory such as "arm64" has those for another
 * one.
 */
#ifndef COMMON_PRODUCT_ARCHITECTURE_H
#define COMMON_PRODUCT_ARCHITECTURE_H

#include <elf.h>
#include <fcntl.h>
#include <limits.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "common/base/cleanup.h"
#include "common/product/installation.h"

/* Whether the directory of this architecture has the file or folder. architecture: may be NULL. */
static inline bool architecture_has(const char *architecture, const char *name)
{
    char path[PATH_MAX];
    return architecture &&
           snprintf(path, sizeof path, "%s/%s/%s", installed_images().path, architecture, name) < PATH_MAX &&
           !access(path, F_OK);
}

/* The file or folder for this architecture, or else the one for this machine. New string; NULL without memory. */
static inline char *architecture_path(const char *architecture, const char *name)
{
    char *path;
    int length = architecture_has(architecture, name)
                     ? asprintf(&path, "%s/%s/%s", installed_images().path, architecture, name)
                     : asprintf(&path, "%s/%s", installed_images().path, name);
    return length < 0 ? NULL : path;
}

/* "x86_64" or "arm64"; NULL if the file is a program for neither, or can't be read. */
static inline const char *architecture_of_program(const char *path)
{
    unsigned char header[sizeof(Elf64_Ehdr)];
    AUTO_FD int file = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    if (file < 0 || read(file, header, sizeof header) != sizeof header || memcmp(header, ELFMAG, SELFMAG))
        return NULL;
    const unsigned char *field = header + offsetof(Elf64_Ehdr, e_machine);
    int machine = field[0] | field[1] << 8;
    return machine == EM_X86_64 ? "x86_64" : machine == EM_AARCH64 ? "arm64" : NULL;
}

#endif
