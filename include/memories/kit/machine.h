/*
 * memories/kit/machine.h - sets a Linux machine up as a node: by cloud-init, or by scripts on a machine that exists
 *
 * The machine needs systemd and apt. All results are in the call's memory. A function that returns a code has reported
 * its error. Structs grow: fill them with designated initializers. See memories-kit-machine(3).
 */
#ifndef MEMORIES_KIT_MACHINE_H
#define MEMORIES_KIT_MACHINE_H

#include <json-c/json.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include <memories/kit/names.h>

MEMORIES_BEGIN_DECLS

struct memories_kit_linux_file {
    const char *path; /* absolute */
    const char *content;
    const char *mode; /* in octal: "0600"; NULL: "0644" */
};

struct memories_kit_linux_node {
    json_object *bootstrap;     /* the node's, from the spec that `lower` gets */
    const char *access_address; /* what %r stands for, if the core has left it in the bootstrap; else NULL */
    const struct memories_kit_linux_file *files; /* the provider's own, besides those of the bootstrap */
    size_t file_count;
    /* Shell commands for each boot, before the bootstrap's commands; or NULL. They may run more than once, and their
     * failure is only logged. */
    const char *at_boot;

    /* Only for memories_kit_linux_cloud_config. */
    const char *hostname;
    const char *data_device; /* for %d: an empty disk or a former machine's, which may come late; or NULL */
    const char *metadata;    /* "169.254.169.254:80": the service with the user data, which only root may then reach */

    /* Only for a machine that exists. */
    const char *layout; /* 1 to 8 of a-z and 0-9, which set a deployment apart from others; NULL: as on a cloud */
    const char *label;  /* one line that the machine keeps, and each installation replaces; or NULL */
    /* One line that says whose the node is, such as the token of its creation. A node with another claim is left alone:
     * MEMORIES_KIT_LINUX_INSTALL fails, and to the other actions it is absent. NULL: any node of the layout is meant.
     */
    const char *claim;
    /* Lines for what only one node of a machine can have, such as "port 80"; the last one is NULL. Or NULL. */
    const char *const *reserved;
    const char *at_removal; /* shell commands that undo at_boot once the services have ended; or NULL */
    uint32_t wait_s;        /* how long a script waits for a running bootstrap before it reports */
    bool is_stopped;        /* MEMORIES_KIT_LINUX_INSTALL does not start a new node */
};

/* Adds to the choices of `prepare` that services get accounts, and where a layout has its units and logs. */
int32_t memories_kit_linux_choose(struct memories_call *call, const char *layout, json_object *choices);

/* ---- A cloud's machine ---- */

/* The user data, a "#cloud-config". They contain secrets. */
int32_t memories_kit_linux_cloud_config(struct memories_call *call, const struct memories_kit_linux_node *node,
                                        const char **text);

/* ---- A machine that exists ---- */

/* `text` with the directories of a layout in place of %c, %d and %l. */
int32_t memories_kit_linux_expand(struct memories_call *call, const char *layout, const char *text,
                                  const char **expanded);

/* The text of sh's function `record_reliance STEM PACKAGE…`, by which a bootstrap keeps apt from removing its packages.
 * A provider needs it only for nodes that an earlier kit has installed. */
const char *memories_kit_linux_reliance(void);

/* All that MEMORIES_KIT_LINUX_INSTALL writes: the bootstrap's files with their secrets, the units, and the scripts. */
int32_t memories_kit_linux_files(struct memories_call *call, const struct memories_kit_linux_node *node,
                                 const struct memories_kit_linux_file **files, size_t *count);

enum memories_kit_linux_action {
    MEMORIES_KIT_LINUX_READ,
    MEMORIES_KIT_LINUX_INSTALL,
    MEMORIES_KIT_LINUX_STOP,
    MEMORIES_KIT_LINUX_START,
    MEMORIES_KIT_LINUX_REMOVE,
    MEMORIES_KIT_LINUX_LIST
};

/* A script for the standard input of root's `sh`. It does nothing unless it arrives whole, may be repeated, and ends by
 * printing the node's state. That of MEMORIES_KIT_LINUX_INSTALL, which also updates, contains secrets; the others use
 * only `layout`, `claim` and `wait_s`. That of MEMORIES_KIT_LINUX_LIST prints all nodes of the machine. Like
 * MEMORIES_KIT_LINUX_READ it changes nothing. */
int32_t memories_kit_linux_script(struct memories_call *call, const struct memories_kit_linux_node *node,
                                  enum memories_kit_linux_action action, const char **script);

enum memories_kit_linux_state {
    MEMORIES_KIT_LINUX_UNKNOWN,
    MEMORIES_KIT_LINUX_ABSENT,
    MEMORIES_KIT_LINUX_PENDING,
    MEMORIES_KIT_LINUX_READY,
    MEMORIES_KIT_LINUX_STOPPED,
    MEMORIES_KIT_LINUX_FAILED,       /* its bootstrap has failed; its data are there */
    MEMORIES_KIT_LINUX_INTERRUPTED,  /* MEMORIES_KIT_LINUX_INSTALL has to be repeated */
    MEMORIES_KIT_LINUX_HALF_REMOVED, /* MEMORIES_KIT_LINUX_REMOVE has to be repeated */
};

struct memories_kit_linux_report {
    enum memories_kit_linux_state state;
    const char *label;  /* that of the last installation whose files are all in place, or "" */
    const char *reason; /* why it has failed or is still pending, in printable ASCII; or "" */
    const char *claim;  /* or "" */
    /* Only from memories_kit_linux_parse_list. */
    const char *layout;   /* or "" */
    const char *reserved; /* each between commas: ",port 80,port 443," */
    int64_t claimed_s;    /* since 1970, by the machine's clock */
};

/* Reads the standard output of such a script, which may be NULL. The state is unknown unless the script has reached its
 * end; its standard error then says why. */
int32_t memories_kit_linux_parse_report(struct memories_call *call, const char *output,
                                        struct memories_kit_linux_report *report);

/* The same for MEMORIES_KIT_LINUX_LIST. *reports is NULL unless the script has reached its end. */
int32_t memories_kit_linux_parse_list(struct memories_call *call, const char *output,
                                      const struct memories_kit_linux_report **reports, size_t *count);

#ifndef MEMORIES_KIT_NO_SHORT_NAMES
MEMORIES_KIT_SHORT_NAME(linux_choose);
MEMORIES_KIT_SHORT_NAME(linux_cloud_config);
MEMORIES_KIT_SHORT_NAME(linux_expand);
MEMORIES_KIT_SHORT_NAME(linux_reliance);
MEMORIES_KIT_SHORT_NAME(linux_files);
MEMORIES_KIT_SHORT_NAME(linux_script);
MEMORIES_KIT_SHORT_NAME(linux_parse_report);
MEMORIES_KIT_SHORT_NAME(linux_parse_list);
#endif

MEMORIES_END_DECLS

#endif
