/*
 * loader.h - finds and opens plugins
 *
 * loader.c is the only file of the core that uses libltdl. Loaded plugins stay in memory as long as the process. All
 * functions may be called from any thread.
 */
#ifndef CORE_LOADER_LOADER_H
#define CORE_LOADER_LOADER_H

#include <json-c/json.h>
#include <pthread.h>

#include <memories/memories.h>

/* Why a plugin was refused: this list is complete. The reasons as text ("untrusted-path") are part of `memories plugins
 * --json`. */
enum load_failure {
    LOAD_OK = 0,
    LOAD_NOT_FOUND,
    LOAD_UNTRUSTED_PATH,
    LOAD_LINK,
    LOAD_NOT_A_PLUGIN,
    LOAD_OTHER_MAJOR,
    LOAD_NEEDS_NEWER_CORE,
    LOAD_TRUNCATED,
    LOAD_MISSING_SLOT,
    LOAD_NAME_MISMATCH,
    LOAD_DUPLICATE,
    LOAD_INIT_FAILED,
};
const char *load_failure_name(enum load_failure failure);

struct call_environment;
struct decorator;
struct known_schema;

struct plugin {
    uint32_t kind;
    char *name;
    char *version;
    char *licence;
    char *homepage;
    char *path; /* absolute; "(built in)" for a plugin that is part of the program */
    uint32_t abi_major, abi_minor, abi_minor_needed;
    uint32_t thread_model;
    union {
        struct memories_provider_ops provider; /* a copy; fields that the plugin does not know are zero */
        struct memories_topology_ops topology;
    } ops;
    /* the checked answer of describe(). Other threads read it at the same time, so nobody may take references to it or
     * its parts. Each context has a copy (operations/context/plugins.c). */
    json_object *description;
    struct known_schema **schemas; /* in a context's copy: those of the context (schemas.h); otherwise NULL */
    /* in a context's copy: gets each document that a slot has answered with; otherwise NULL */
    void (*review)(const struct plugin *plugin, const struct call_environment *environment, const char *slot,
                   json_object *request, json_object *answer);
    pthread_mutex_t *lock;    /* held during every call; NULL if the plugin allows several at a time */
    struct decorator *decorator; /* the first decorator, see decorator.h; or NULL */
};

/* Finds the plugin NAME of a kind and opens it. search_path: directories separated by colons; NULL:
 * MEMORIES_PLUGIN_PATH, which set-id programs ignore, or the installed directory. A second call returns the same
 * object. *failure (may be NULL): why the plugin was refused. */
const struct plugin *loader_open(uint32_t kind, const char *name, const char *search_path, enum load_failure *failure,
                                 memories_error **error);
/* The same with the plugin in a process of its own (isolate.h). Returns another object than loader_open. */
const struct plugin *loader_open_isolated(uint32_t kind, const char *name, const char *search_path,
                                          memories_error **error);
/* Whether there is a plugin with this name. "NAME" means either kind, "provider-NAME" one of this kind. Opens
 * nothing. */
enum load_failure loader_find(const char *name, const char *search_path, memories_error **error);
/* Opens one file by its absolute path. */
const struct plugin *loader_open_file(const char *path, enum load_failure *failure, memories_error **error);

/* Opens and describes all plugins in the directories:
 * [{"kind","name","version","abi","needs","licence","homepage","path","status","failure", "error"}]. New reference. */
json_object *loader_list(const char *search_path, memories_error **error);

/* metadata.c: reads what a file says about itself, without running its code:
 * {"kind","name","version","licence","abi","needs"}. MEMORIES_NOT_FOUND if the file has no metadata. */
json_object *metadata_read(const char *path, memories_error **error);
/* The same for a file in memory, for fuzzing. NULL if there is no valid metadata. */
json_object *metadata_parse(const char *bytes, size_t count);
/* The description that the macro MEMORIES_PLUGIN_DESCRIPTION put into the file. MEMORIES_NOT_FOUND if there is none. */
json_object *metadata_description(const char *path, memories_error **error);

/* trust.c: 0 if only root and this user can change the file and the directories above it. */
int trust_check(const char *path, memories_error **error);
struct group;
struct passwd;
/* Whether this is the user's private group: then only the user can write what the group may write. */
bool trust_is_private_group(const struct group *group, const struct passwd *user);
/* Whether it is the first group of another user, according to a file in the format of /etc/passwd. */
bool trust_is_group_of_others(gid_t id, const char *user, const char *accounts);

#endif
