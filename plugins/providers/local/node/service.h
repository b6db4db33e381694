/* service.h - one service of a node: its process, its restart policy, its output */
#ifndef LOCAL_NODE_SERVICE_H
#define LOCAL_NODE_SERVICE_H

#include <stdint.h>
#include <sys/types.h>

#include "plugins/providers/local/node/accounts.h"
#include "plugins/providers/local/node/definition.h"
#include "plugins/providers/local/node/log_file.h"

/* ---- child.c: finds and starts the programs of a node ---- */

/* Settings for all programs of a node. */
struct child_setup {
    const char *mark;                /* the node's directory, without symbolic links; borrowed */
    char *home;                      /* its data directory: HOME and working directory */
    int home_directory;              /* the same as a descriptor */
    const struct accounts *accounts; /* borrowed; may be NULL if no program gets a user */
};

/* In the node's mounts. `directory` is the node's, and `path` its path. */
int32_t child_setup_init(struct child_setup *setup, const struct node_definition *definition, int directory,
                         const char *path, struct problem *error);
void child_setup_clear(struct child_setup *setup);

/* The path of a program: `name` itself if it has a slash, else the first executable of this name in the search path.
 * NULL with the reason in `error`, which begins with `what`. A `search_path` of NULL means no memory. */
char *child_find_program(const char *search_path, const char *name, const char *what, struct problem *error);

/* The environment of a program: the mark, PATH, HOME, LANG, with a `user` USER and LOGNAME, then its own variables,
 * which may replace all but the mark. Ended by NULL; NULL: no memory. */
char **child_environment(const struct child_setup *setup, const char *search_path, const char *user, char *const *own);

/*
 * Starts a program in a new session with `output` as its standard output and error; it is killed when this process
 * dies. `environment` comes on top of what every child gets. `user`: its account, or NULL. Returns when the program is
 * being executed: -1 with the reason in `error` when it can't.
 */
pid_t child_start(const struct child_setup *setup, char *const *command, char *const *environment, const char *user,
                  int output, const char *what, struct problem *error);

/* ---- enter.c: runs a program beside the services of a node, for `memories exec` ---- */

/* The exit code if the supervisor is gone or does not answer; ssh has the same for a machine. */
#define NODE_NOT_REACHED 255

/* Runs `command` (ended by NULL) where the node's services run: in its namespaces and its data directory, with the
 * environment of `service` (NULL: the first). It keeps this process's input, output and terminal. Returns its exit
 * code, 128 and the signal that ended it, or 127 when it could not be run, which standard error then explains. */
int node_enter(const char *directory, const char *service, char *const *command);

/* ---- service.c ---- */

/* Takes the output of a service from a pipe to a log file. The write end stays open, so that the pipe can be used again
 * after a restart. */
struct output {
    int read_end;
    int write_end;
    struct log_file log;
};

int32_t output_open(struct output *output, int directory, const char *name, const struct node_definition *definition,
                    struct problem *error);
/* Moves the present output without waiting. Unless `all`, the amount is limited, so that other services are not
 * delayed. */
void output_drain(struct output *output, bool all);
void output_close(struct output *output);

enum service_state {
    SERVICE_WAITING,
    SERVICE_RUNNING,
    SERVICE_EXITED,
    SERVICE_FAILED,
};

struct service {
    const struct service_definition *definition; /* borrowed */
    struct output output;
    enum service_state state;
    pid_t pid;             /* when running */
    int64_t start_at_ms;   /* when waiting: monotonic; INT64_MAX: not yet known */
    int64_t kill_at_ms;    /* when it is stopping: the time at which it is killed; else INT64_MAX */
    int64_t started_at_ms; /* monotonic */
    uint32_t backoff_ms;   /* before the next restart */
    uint32_t restarts;
    uint32_t short_runs; /* how many times in a row it has ended soon after its start */
    bool started_before;
    bool is_restarting; /* ended on request, and to be started again at once */
    bool is_reaped;     /* its first process has ended, with `wait_status`; the rest of its group may be stopping */
    int wait_status;
    int64_t memory_kill_ms; /* since 1970: when the kernel has last killed it for lack of memory; or 0 */
    char exit[256];         /* how it ended last; "": it has not ended yet */
};

int32_t service_init(struct service *service, const struct service_definition *definition, int log_directory,
                     const struct node_definition *node, struct problem *error);

/* Starts it. When that fails, the service waits for its next try or has failed, as its policy says. */
int32_t service_start(struct service *service, const struct child_setup *setup, struct problem *error);
/* Waits for its first process, which has ended. The rest of its group is killed, unless it was asked to stop and still
 * has time: a wrapper such as npm ends before its program does. */
void service_reap(struct service *service);
/* Whether it was reaped, and nothing of it is waited for any more. */
bool service_is_over(const struct service *service);
/* Notes that it is over. `stopping`: no service is restarted. */
void service_ended(struct service *service, bool stopping);
/* Asks it to end, and sets the time at which it is killed. */
void service_stop(struct service *service);
/* Ends it and starts it again, whatever its policy says. One that has not been started yet is left to its time. */
void service_restart(struct service *service);
/* Kills it and its session. */
void service_kill(struct service *service);

const char *service_state_name(enum service_state state);
/* The state for the status: as above, "halted" or "launching" (node_status in node_client.h). */
const char *service_shown_state(const struct service *service);
/* How long it has been running; -1 when it does not. */
int64_t service_up_ms(const struct service *service);
/* How many runs in a row, with the present one, were too short to count as successful. */
uint32_t service_short_runs(const struct service *service);

#endif
