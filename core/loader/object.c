/*
 * object.c - checks that a file is a complete shared object for this machine
 *
 * Without this check, a file that was cut (by a full disk, or a broken download) would kill the process with SIGBUS,
 * because the system's linker maps everything that the headers promise. And for a file made for another machine the
 * linker only says "no such file".
 */
#include "core/loader/descriptor.h"

#include <errno.h>
#include <fcntl.h>
#include <link.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "core/base/error.h"

/* The ELF header of this program or library: plugins have to be made for the same machine. */
extern const ElfW(Ehdr) __ehdr_start __attribute__((visibility("hidden")));

static const char *machine_name(unsigned machine)
{
    static const char *const names[] = {
        [EM_386] = "i386",    [EM_X86_64] = "x86-64", [EM_ARM] = "arm",  [EM_AARCH64] = "aarch64",
        [EM_PPC64] = "ppc64", [EM_RISCV] = "riscv",   [EM_S390] = "s390"
    };
    return machine < ARRAY_COUNT(names) && names[machine] ? names[machine] : "unknown";
}

static int check_header(const ElfW(Ehdr) *header, memories_error **error)
{
    const ElfW(Ehdr) *own = &__ehdr_start;
    if (memcmp(header->e_ident, ELFMAG, SELFMAG))
        return error_set(error, MEMORIES_FAILED, "not a shared object: it doesn't begin with an ELF header");
    /* these fields are at the same place in 32 and 64 bits */
    if (header->e_machine != own->e_machine || header->e_ident[EI_CLASS] != own->e_ident[EI_CLASS] ||
        header->e_ident[EI_DATA] != own->e_ident[EI_DATA])
        return error_set(error, MEMORIES_FAILED,
                         "built for another architecture: %s (ELF machine %u, class %u), expected %s (%u, "
                         "%u)",
                         machine_name(header->e_machine), header->e_machine, header->e_ident[EI_CLASS],
                         machine_name(own->e_machine), own->e_machine, own->e_ident[EI_CLASS]);
    if (header->e_type != ET_DYN || header->e_phentsize != sizeof(ElfW(Phdr)))
        return error_set(error, MEMORIES_FAILED, "not a shared object: ELF type %u, expected %u", header->e_type, ET_DYN);
    return 0;
}

static int cut_short(uint64_t bytes, uint64_t needed, memories_error **error)
{
    return error_set(error, MEMORIES_FAILED, "truncated: %llu bytes, expected at least %llu", (unsigned long long)bytes,
                     (unsigned long long)needed);
}

static int check_segments(int fd, const ElfW(Ehdr) *header, uint64_t bytes, memories_error **error)
{
    for (unsigned i = 0; i < header->e_phnum; i++) {
        ElfW(Phdr) segment;
        uint64_t at = header->e_phoff + (uint64_t)i * sizeof segment;
        if (pread(fd, &segment, sizeof segment, (off_t)at) != (ssize_t)sizeof segment)
            return cut_short(bytes, at + sizeof segment, error);
        if (segment.p_filesz > bytes || segment.p_offset > bytes - segment.p_filesz)
            return cut_short(bytes, (uint64_t)segment.p_offset + segment.p_filesz, error);
    }
    return 0;
}

int object_check(const char *path, memories_error **error)
{
    AUTO_FD int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOCTTY);
    struct stat info;
    ElfW(Ehdr) header = { 0 };
    if (fd < 0 || fstat(fd, &info))
        return error_set_errno(error, errno, "unreadable");
    ssize_t got = pread(fd, &header, sizeof header, 0);
    if (got < 0)
        return error_set_errno(error, errno, "unreadable");
    if (got < SELFMAG)
        return error_set(error, MEMORIES_FAILED, "not a shared object: the file has only %zd bytes", got);
    if (got < (ssize_t)sizeof header && !memcmp(header.e_ident, ELFMAG, SELFMAG))
        return cut_short((uint64_t)got, sizeof header, error);
    return FIRST_FAILURE(check_header(&header, error), check_segments(fd, &header, (uint64_t)info.st_size, error));
}
