/* guard.c - memory that must not be used after a call, see guard.h */
#include "sdk/check/watch/guard.h"

#include <pthread.h>
#include <signal.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "common/base/cleanup.h"

struct piece {
    struct piece *next;
    char *pages; /* with the unreadable page after them */
    size_t page_bytes;
    char *start;
    const char *what;
};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct piece *_Atomic pieces; /* the list only grows, because the signal handler reads it without the lock */
static int report = -1;
static thread_local const char *current_slot;
static const char *awaited;

void *guard_new(size_t bytes, size_t align, const char *what)
{
    const size_t page = (size_t)sysconf(_SC_PAGESIZE);
    size_t rounded = (bytes + align - 1) / align * align, page_bytes = (rounded + page - 1) / page * page + page;
    struct piece *piece = calloc(1, sizeof *piece);
    char *pages =
        piece ? mmap(NULL, page_bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0) : MAP_FAILED;
    if (pages == MAP_FAILED || mprotect(pages + page_bytes - page, page, PROT_NONE)) {
        free(piece);
        return NULL;
    }
    LOCK_SCOPE(&lock);
    *piece = (struct piece){ pieces, pages, page_bytes, pages + page_bytes - page - rounded, what };
    pieces = piece;
    return piece->start;
}

char *guard_copy(const char *text, const char *what)
{
    size_t bytes = text ? strlen(text) + 1 : 0;
    char *copy = text ? guard_new(bytes, 1, what) : NULL;
    return copy ? memcpy(copy, text, bytes) : NULL;
}

void guard_expire(void *pointer)
{
    for (struct piece *piece = pieces; piece && pointer; piece = piece->next)
        if (piece->start == pointer)
            mprotect(piece->pages, piece->page_bytes, PROT_NONE);
}

/* ---- Crashes: everything below is safe in a signal handler --------------------------------------------------------
 */

struct line {
    char bytes[512];
    size_t length;
};

static void put(struct line *line, const char *text)
{
    for (; *text && line->length < sizeof line->bytes; text++)
        line->bytes[line->length++] = *text;
}

static void put_number(struct line *line, unsigned number)
{
    char digits[16];
    size_t count = 0;
    do {
        digits[count++] = (char)('0' + number % 10);
        number /= 10;
    } while (number);
    while (count)
        put(line, (char[]){ digits[--count], '\0' });
}

static void put_member(struct line *line, const char *key, const char *text)
{
    const char *parts[] = { ", \"", key, "\": \"", text, "\"" };
    for (size_t i = 0; text && i < ARRAY_COUNT(parts); i++)
        put(line, parts[i]);
}

static const struct piece *piece_at(const char *address)
{
    const struct piece *piece = pieces;
    while (piece && !(address >= piece->pages && address < piece->pages + piece->page_bytes))
        piece = piece->next;
    return piece;
}

static void on_crash(int number, siginfo_t *info, void *context)
{
    bool has_address = number == SIGSEGV || number == SIGBUS;
    const size_t page = (size_t)sysconf(_SC_PAGESIZE);
    const char *address = info->si_addr;
    const struct piece *piece = has_address ? piece_at(address) : NULL;
    struct line line = { .length = 0 };
    put(&line, "{\"crash\": {\"signal\": ");
    put_number(&line, (unsigned)number);
    put_member(&line, "slot", current_slot);
    put_member(&line, "waits", awaited);
    if (number == SIGSYS)
        put_member(&line, "call", purity_call_name(info->si_syscall));
    if (piece) {
        put_member(&line, "memory", piece->what);
        put_member(&line, "how", address >= piece->pages + piece->page_bytes - page ? "overrun" : "expired");
    }
    put(&line, "}}\n");
    ssize_t ignored = write(report, line.bytes, line.length);
    (void)ignored;
    signal(number, SIG_DFL);
    raise(number);
}

void guard_catch_crashes(int to)
{
    static const int signals[] = { SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT, SIGSYS };
    static char stack[64 << 10]; /* a stack of its own, because a full stack may be the reason for the signal */
    report = to;
    stack_t alternative = { .ss_sp = stack, .ss_size = sizeof stack };
    sigaltstack(&alternative, NULL);
    struct sigaction action = { .sa_sigaction = on_crash, .sa_flags = SA_SIGINFO | SA_ONSTACK };
    sigemptyset(&action.sa_mask);
    for (size_t i = 0; i < ARRAY_COUNT(signals); i++)
        sigaction(signals[i], &action, NULL);
}

void guard_enter(const char *slot)
{
    current_slot = slot;
}

void guard_await(const char *what)
{
    awaited = what;
}
