/*
 * isolate.h - runs a plugin in a process of its own, so that a crash only makes one call fail
 *
 * The program memories-plugin-host loads the plugin. A decorator, which comes last, sends each call to it, and serves
 * the plugin's requests. If the process ends, the present call fails. The next call starts a new process, initialises
 * the plugin and opens the instance again. This is no protection against a hostile plugin: the process has all rights
 * of the user.
 */
#ifndef CORE_LOADER_ISOLATE_H
#define CORE_LOADER_ISOLATE_H

#include <stdint.h>
#include <sys/types.h>

#include <memories/memories.h>

#include "core/loader/isolate_wire.h"
#include "core/loader/loader.h"

/* Starts the process and fills *plugin (whose path is set) like descriptor_take does. The plugin's slots are not NULL,
 * and have to be called through *innermost. */
enum load_failure isolate_start(struct plugin *plugin, struct decorator **innermost, memories_error **error);

/* Between these two calls a context may use the plugin. After the last isolate_end_use the process ends, so that the
 * host program has no child process that it did not start. Another call starts it again. Both do nothing for a plugin
 * in this process. */
void isolate_begin_use(const struct plugin *plugin);
void isolate_end_use(const struct plugin *plugin);
/* Ends the process unless a context uses it. */
void isolate_end_unused(const struct plugin *plugin);

/* ---- What both sides know ---------------------------------------------------------------------------------------- */

/*
 * After its start the process says number LOAD_…; when it is LOAD_OK, also: kind, ABI major, minor, needed minor,
 * thread model, texts name, version, licence, homepage, whether it has each slot; otherwise: texts message, hint.
 *
 * Then it waits for descriptors of calls. What a call is given: text slot, number instance, text request, operations.
 *
 * The process answers with any number of services, each followed by an answer from the core, and at last by
 * SERVICE_RETURN. Services whose answer is one number all send: index, level or state, poll_after_ms, text, bytes,
 * detail.
 */
enum isolate_service {
    SERVICE_RETURN, /* code, instance */
    SERVICE_LOG,
    SERVICE_FAIL,
    SERVICE_CANCELLED,
    SERVICE_SECRET, /* reference: bytes */
    SERVICE_HTTP,   /* count, requests: code, responses */
    SERVICE_RESULT,
    SERVICE_STREAM,
    SERVICE_OPERATION_RESULT,
    SERVICE_OPERATION_FAILED,
    SERVICE_PROGRESS,
    SERVICE_RUN, /* count, commands: code, results */
};

/* The descriptor that follows this number is the first socket of the process. */
#define ISOLATE_DESCRIPTOR 3
/* The process's second argument: a program may outlast an upgrade. Raise it when a message or loader_slots changes. */
#define ISOLATE_PROTOCOL "2"

/* ---- isolate_process.c: starts and ends the process of an isolated plugin (isolate.h). The caller has to
 * lock. ---- */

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

/* ---- isolate_services.c: the services of the host table, for a plugin in another process (isolate.h) ---- */

/* Reads the arguments of a service from `question`, calls it, and writes its results to `answer`. */
void isolate_serve(const struct memories_host *host, struct memories_call *call, enum isolate_service service,
                   struct message *question, struct message *answer);

#endif
