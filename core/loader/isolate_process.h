/* isolate_process.h - starts and ends the process of an isolated plugin (isolate.h). The caller has to lock. */
#ifndef CORE_LOADER_ISOLATE_PROCESS_H
#define CORE_LOADER_ISOLATE_PROCESS_H

#include <stdint.h>
#include <sys/types.h>

#include <memories/memories.h>

struct plugin_process {
    pid_t pid;           /* 0: it is not running */
    pid_t parent;        /* the process that has started it, which after fork() is not this one */
    int control;         /* its first socket */
    uint64_t generation; /* the number of processes so far */
    char *ending;        /* how the process before this one has ended; owned */
};

/* path: of the plugin. */
int plugin_process_start(struct plugin_process *process, const char *path, memories_error **error);
/* After fork() the plugin's process belongs to the parent, so this process forgets it. */
void plugin_process_forget_inherited(struct plugin_process *process);
/* For one that has ended, or has closed its socket: notes how. */
void plugin_process_bury(struct plugin_process *process);
/* For one that is not needed any more. It ends when its socket is closed; if it hangs, it is killed. */
void plugin_process_end(struct plugin_process *process);

#endif
