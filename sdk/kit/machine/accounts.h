/*
 * accounts.h - the accounts of a node's services, and what belongs to them
 *
 * A service whose `user` is not root has an account: its own, or the one that is named. The data directory belongs to
 * it, and so do the files in the configuration directory that not everybody may read. Where services have several
 * accounts, the group that all of them are in shares these, but for a file that names its `service`. Only root can
 * change the services' logs, since systemd opens them as root.
 *
 * The account of a service that is `apart` is not in the group, and has no part in any of this.
 */
#ifndef SDK_KIT_MACHINE_ACCOUNTS_H
#define SDK_KIT_MACHINE_ACCOUNTS_H

#include "sdk/kit/machine/cloud_config.h"
#include "sdk/kit/machine/layout.h"
#include "sdk/kit/plugin.h"

/* As useradd takes them. */
#define SETUP_ACCOUNT_BYTES 32

/* The account that a service runs under. False: root. */
bool setup_account_of(const struct layout *layout, json_object *service, char account[SETUP_ACCOUNT_BYTES]);

bool setup_account_is_apart(json_object *service);

/* How many different accounts the services have that are not apart. */
size_t setup_accounts_count(const struct layout *layout, json_object *services);

/* Shell commands that create those that the node does not have; they call fail() of the script that they become a part
 * of. Nothing for services that are all root's. With a data disk, they get the same ids on each machine. */
void setup_accounts_create(struct buffer *script, const struct layout *layout, json_object *services,
                           bool has_data_disk);

/* The script `accounts`, which gives the accounts what is theirs: before services start, at each boot. ""
 * for services that are all root's; NULL: no memory. */
const char *setup_accounts_script(struct memories_call *call, const struct layout *layout, json_object *bootstrap);

/* ---- fence.c: which accounts of a cloud's node reach the cloud's services that tell the node's secrets ----
 *
 * The metadata service tells everybody who asks it from the node what the node was given to run, keys included. With
 * the fence it answers root and the cloud's own agents only: no other account, and no container. With
 * `open_to_services` it also answers the accounts of the services, and Docker's containers. */

/* A script on the node. Run again, it lets in the accounts that were created since. */
#define CLOUD_FENCE_SCRIPT "/usr/local/lib/memories/fence"

/* Shell commands that write the script and run it, for a configuration with `closed`. Accounts need not exist yet. */
void cloud_fence_append(struct buffer *text, const struct cloud_config *config);

#endif
