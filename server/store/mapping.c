/* mapping.c - files that are mapped for reading, see mapping.h */
#include "server/store/mapping.h"

#include <errno.h>
#include <pthread.h>
#include <signal.h>
#include <stdint.h>
#include <sys/mman.h>
#include <unistd.h>

#define MAPPINGS_MAX 32768 /* half of Linux's usual vm.max_map_count: malloc and threads need some too */

struct mapping {
    atomic_bool *_Atomic has_failed; /* NULL: this one is free */
    char *_Atomic bytes;             /* is set last, and cleared first */
    atomic_size_t length;
};

/* A signal handler can take no lock, so they lie in a table that never moves. */
static struct mapping mappings[MAPPINGS_MAX];
static struct sigaction former_action;
static size_t page_bytes;

/* From the page with this address to the end of its mapping. */
static bool replace_by_zeros(const void *address)
{
    for (struct mapping *mapping = mappings; mapping < mappings + MAPPINGS_MAX; mapping++) {
        char *bytes = mapping->bytes;
        size_t offset = ((uintptr_t)address - (uintptr_t)bytes) & -page_bytes, length = mapping->length;
        if (!bytes || offset >= length || bytes != mapping->bytes)
            continue;
        *mapping->has_failed = true;
        return mmap(bytes + offset, length - offset, PROT_READ, MAP_FIXED | MAP_PRIVATE | MAP_ANONYMOUS, -1, 0) !=
               MAP_FAILED;
    }
    return false;
}

static void handle_bus_error(int number, siginfo_t *details, void *context)
{
    int error = errno;
    if (details->si_code <= 0 || !replace_by_zeros(details->si_addr)) {
        sigaction(number, &former_action, NULL);
        raise(number);
    }
    errno = error;
}

static void install_handler(void)
{
    page_bytes = (size_t)sysconf(_SC_PAGESIZE);
    sigaction(SIGBUS, &(struct sigaction){ .sa_sigaction = handle_bus_error, .sa_flags = SA_SIGINFO }, &former_action);
}

static struct mapping *claim(atomic_bool *has_failed)
{
    for (struct mapping *mapping = mappings; mapping < mappings + MAPPINGS_MAX; mapping++) {
        atomic_bool *none = NULL;
        if (!mapping->has_failed && atomic_compare_exchange_strong(&mapping->has_failed, &none, has_failed))
            return mapping;
    }
    errno = ENOMEM;
    return NULL;
}

struct mapping *mapping_open(int file, size_t length, atomic_bool *has_failed)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, install_handler);
    struct mapping *mapping = claim(has_failed);
    if (!mapping)
        return NULL;
    char *bytes = mmap(NULL, length, PROT_READ, MAP_SHARED, file, 0);
    if (bytes == MAP_FAILED) {
        mapping->has_failed = NULL;
        return NULL;
    }
    mapping->length = length;
    mapping->bytes = bytes;
    return mapping;
}

void mapping_close(struct mapping *mapping)
{
    munmap(atomic_exchange(&mapping->bytes, NULL), mapping->length);
    mapping->has_failed = NULL;
}

void *mapping_bytes(const struct mapping *mapping)
{
    return mapping->bytes;
}
