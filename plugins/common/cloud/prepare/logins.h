/* logins.h - `ssh_keys` of a configuration: read and checked before anything is created, and kept in the choices */
#ifndef PLUGINS_COMMON_CLOUD_LOGINS_H
#define PLUGINS_COMMON_CLOUD_LOGINS_H

#include <stddef.h>

#include <memories/plugin.h>

#include "plugins/common/cloud/prepare/preparation.h"

/* ---- public_key.c: reads a public key of ssh: the line of a .pub file (sshd(8); RFC 4253, section 6.6) ---- */

struct public_key {
    const char *type; /* "ssh-ed25519"; static */
    size_t bits;      /* of an RSA key; else 0 */
};

/* Why a key can't be used. No part of it is repeated, because it may be the private one. */
struct public_key_fault {
    const char *words; /* "is cut off or damaged" */
    const char *hint;
};

/* The text without byte order mark and white space around it, in the call's memory; NULL without memory. */
const char *public_key_trim(struct memories_call *call, const char *text);
/* Reads a trimmed line. NULL: sshd can use it. */
const struct public_key_fault *public_key_read(struct memories_call *call, const char *line, struct public_key *key);

/* ---- logins.c ---- */

struct login_rules {
    bool has_users; /* an item is USER:KEY */
    /* Why the cloud does not take a key that sshd takes; NULL if it does. May be NULL. */
    const struct public_key_fault *(*judge)(const struct public_key *key);
};

/* Sets "ssh_keys" of the choices. Failures are reported. */
int32_t logins_choose(struct preparation *preparation, const struct login_rules *rules);
/* The keys that the nodes get: an array, or NULL. Borrowed. */
json_object *logins_chosen(json_object *choices, json_object *config);

#endif
