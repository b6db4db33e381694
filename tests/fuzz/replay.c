/*
 * replay.c - runs a fuzz target over its corpus without libFuzzer, so that `make check` keeps what fuzzing has found
 *
 * CORPUS is the directory below tests/fuzz/; files named as arguments are run instead.
 */
#include <dirent.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include "common/base/cleanup.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static int run_file(const char *path)
{
    FILE *file = fopen(path, "re");
    long bytes = file && !fseek(file, 0, SEEK_END) ? ftell(file) : -1;
    /* Of exactly this length: a read beyond its end is seen by valgrind and AddressSanitizer. */
    AUTO_FREE uint8_t *input = bytes >= 0 ? malloc(bytes ? (size_t)bytes : 1) : NULL;
    if (file)
        rewind(file);
    bool is_read = input && fread(input, 1, (size_t)bytes, file) == (size_t)bytes;
    if (is_read)
        LLVMFuzzerTestOneInput(input, (size_t)bytes);
    else
        perror(path);
    if (file)
        fclose(file);
    return !is_read;
}

static int run_corpus(const char *directory)
{
    int failed = 0;
    unsigned count = 0;
    DIR *listing = opendir(directory);
    for (struct dirent *entry; listing && (entry = readdir(listing));) {
        AUTO_FREE char *path = NULL;
        if (entry->d_name[0] == '.' || asprintf(&path, "%s/%s", directory, entry->d_name) < 0)
            continue;
        failed |= run_file(path);
        count++;
    }
    if (listing)
        closedir(listing);
    printf("%u inputs of %s\n", count, directory);
    return failed || !count;
}

int main(int argc, char **argv)
{
    int failed = 0;
    for (int i = 1; i < argc; i++)
        failed |= run_file(argv[i]);
    if (argc > 1)
        return failed;
    const char *srcdir = getenv("srcdir");
    AUTO_FREE char *directory = NULL;
    return asprintf(&directory, "%s/tests/fuzz/" CORPUS, srcdir ? srcdir : ".") < 0 || run_corpus(directory);
}
