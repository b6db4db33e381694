/* stall.c - finds out whether the disk of a directory answers, see directory.h */
#include "agent/backups/directory.h"

#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <sys/statfs.h>
#include <sys/wait.h>

#include "common/base/cleanup.h"
#include "common/base/path.h"

/* In real time. */
#define STALL_LEAST_MS 10000
#define WAIT_MS 1000
#define LOOK_MS 5
/* Then a probe ends itself if the kernel lets it, so that none outlives the agent for good. */
#define PROBE_LIFE_S 3600

struct probe {
    struct probe *next;
    pid_t pid;
    int64_t began_ms; /* monotonic */
    char directory[PATH_MAX];
};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct probe *probes; /* those that have not been reaped */

/* The child of a process with threads, so only system calls. A share answers statfs from no cache; and a change of
 * owner to the same one changes nothing, but waits as every write does. */
[[noreturn]] static void ask_disk(char *path)
{
    closefrom(STDIN_FILENO);
    alarm(PROBE_LIFE_S);
    int fd;
    for (char *slash; (fd = open(path, O_RDONLY | O_DIRECTORY)) < 0 && (slash = strrchr(path, '/'));)
        *slash = '\0';
    struct statfs disk;
    _exit(fstatfs(fd, &disk) != 0 || fchown(fd, (uid_t)-1, (gid_t)-1) != 0);
}

static struct probe *probe_new(const char *directory)
{
    AUTO_FREE struct probe *probe = calloc(1, sizeof *probe);
    if (!probe || snprintf(probe->directory, sizeof probe->directory, "%s", directory) >= PATH_MAX)
        return NULL;
    probe->began_ms = clock_monotonic_ms();
    probe->pid = fork();
    if (probe->pid == 0)
        ask_disk(probe->directory);
    return probe->pid > 0 ? STEAL(probe) : NULL;
}

/* Under the lock. *age_ms: of the question. */
static enum disk_answer look(const char *directory, int64_t *age_ms)
{
    struct probe **link = &probes;
    while (*link && strcmp((*link)->directory, directory) != 0)
        link = &(*link)->next;
    if (!*link && !(*link = probe_new(directory)))
        return DISK_ANSWERS; /* what keeps it from asking is no reason to go without a backup */
    struct probe *probe = *link;
    *age_ms = clock_monotonic_ms() - probe->began_ms;
    bool is_old = *age_ms >= clock_real_ms(clock_at_least_ms(STALL_MS, STALL_LEAST_MS));
    if (waitpid(probe->pid, NULL, WNOHANG) == 0)
        return is_old ? DISK_STALLED : DISK_SILENT;
    *link = probe->next;
    free(probe);
    *age_ms = 0;
    return is_old ? DISK_SILENT : DISK_ANSWERS; /* an old answer says nothing of the present */
}

enum disk_answer stall_probe(const char *directory)
{
    if (path_is_url(directory)) /* requests have their own timeouts */
        return DISK_ANSWERS;
    for (int64_t until_ms = clock_monotonic_ms() + WAIT_MS;; poll(NULL, 0, LOOK_MS)) {
        int64_t age_ms = 0;
        pthread_mutex_lock(&lock);
        enum disk_answer answer = look(directory, &age_ms);
        pthread_mutex_unlock(&lock);
        if (answer != DISK_SILENT || age_ms >= WAIT_MS || clock_monotonic_ms() >= until_ms)
            return answer;
    }
}
