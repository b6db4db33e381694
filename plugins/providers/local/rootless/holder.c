/* holder.c - finds the process that keeps a deployment's namespaces, see holder.h */
#include "plugins/providers/local/rootless/holder.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <sched.h>
#include <sys/socket.h>
#include <unistd.h>

#include "common/base/cleanup.h"
#include "plugins/providers/local/node/base.h"
#include "plugins/providers/local/node/process.h"
#include "plugins/providers/local/node/record.h"

/* The holder runs if its lock is held. The record alone may be from before the machine's last start. */
static bool hold_holder(const char *directory, struct process *holder)
{
    AUTO_FD int opened = open(directory, O_PATH | O_DIRECTORY | O_CLOEXEC);
    AUTO_FD int lock = opened < 0 ? -1 : openat(opened, NODE_LOCK_FILE, O_RDONLY | O_CLOEXEC | O_NOFOLLOW);
    struct node_record record;
    return lock >= 0 && node_lock_held(lock, NODE_LOCK_ALIVE) && node_record_read(lock, &record) &&
           node_record_hold(&record, holder);
}

pid_t holder_pid(const char *directory)
{
    struct process holder;
    if (!hold_holder(directory, &holder))
        return 0;
    pid_t pid = holder.pid;
    process_release(&holder);
    return pid;
}

int holder_connect(const char *directory)
{
    AUTO_FD int opened = open(directory, O_PATH | O_DIRECTORY | O_CLOEXEC);
    AUTO_FD int fd = opened < 0 ? -1 : socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0);
    struct sockaddr_un address = node_socket_address(opened, HOLDER_SOCKET_FILE);
    if (fd < 0 || connect(fd, (struct sockaddr *)&address, sizeof address))
        return -1;
    return steal_fd(&fd);
}

int32_t holder_enter(const char *directory, struct problem *error)
{
    struct process holder;
    AUTO_FREE char *here = getcwd(NULL, 0);
    if (!hold_holder(directory, &holder)) {
        problem_set(error, MEMORIES_NOT_FOUND, "the deployment's network is gone: no process holds its namespaces");
        problem_cause(error, "%s/" NODE_LOCK_FILE " is not locked", directory);
        return problem_hint(error, "recreate the network with: memories start");
    }
    int failed = setns(holder.pidfd, CLONE_NEWUSER | CLONE_NEWNS | CLONE_NEWNET);
    int number = errno;
    process_release(&holder);
    if (failed)
        return problem_set_errno(error, number, "can't enter the namespaces of the deployment's network");
    /* The user's other groups do not exist in the user namespace. */
    if (setgroups(0, NULL))
        return problem_set_errno(
            error, errno, "can't drop the user's supplementary groups in the namespaces of the deployment's network");
    /* setns has changed to the root directory. That will do if the former one is closed to this user, as after su. */
    if (here && chdir(here) && chdir("/"))
        return problem_set_errno(error, errno, "can't enter the root directory in the deployment's namespaces");
    return MEMORIES_OK;
}
