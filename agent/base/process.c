/* process.c - ends a child process, see process.h */
#include "agent/base/process.h"

#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdint.h>
#include <sys/wait.h>
#include <unistd.h>

#define LOOK_MS 10
#define LOOKS 100

static void *reap(void *pid)
{
    TEMP_FAILURE_RETRY(waitpid((pid_t)(intptr_t)pid, NULL, 0));
    return NULL;
}

void process_kill(pid_t pid)
{
    kill(pid, SIGKILL);
    for (int i = 0; i < LOOKS; i++, poll(NULL, 0, LOOK_MS))
        if (waitpid(pid, NULL, WNOHANG) != 0)
            return;
    pthread_t thread;
    if (pthread_create(&thread, NULL, reap, (void *)(intptr_t)pid) == 0)
        pthread_detach(thread);
}
