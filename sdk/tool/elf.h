/*
 * elf.h - reads what a shared object needs and offers, without loading it
 *
 * Only for objects for this machine, so object_check has to be called first. The file may be wrong in any way: an
 * offset that points outside of it is an error.
 */
#ifndef SDK_TOOL_ELF_H
#define SDK_TOOL_ELF_H

#include <stddef.h>

#include <memories/memories.h>

/* The names belong to the object. */
struct elf {
    char *bytes;         /* the content of the file */
    const char **needed; /* the libraries that it needs, in their order */
    size_t needed_count;
    const char **undefined; /* functions and data that must come from elsewhere, except weak ones */
    size_t undefined_count;
    const char **exported;
    size_t exported_count;
    const char *search_path; /* its RUNPATH or RPATH, or NULL */
    bool bind_now;           /* linked with -z now */
    bool no_delete;          /* linked with -z nodelete */
};

struct elf *elf_read(const char *path, memories_error **error);
void elf_free(struct elf *elf);

#endif
