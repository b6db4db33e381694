/* facts.h - reads the lines "memories-fact NAME VALUE" that a script has printed on a host
 *
 * Those of ssh_facts.sh:
 *
 *     clock SECONDS; system ID VERSION; cpu NAME; userland DPKG_ARCHITECTURE; machine ID; boot ID
 *     systemd, memory_cgroup, ufw              it has this
 *     nftables                                 nft is installed, and fails
 *     sudo_log                                 the login uses sudo, which may record its input
 *     version COMMAND VERSION                  of an installed program of versions.c; empty if it does not tell
 *     candidate PACKAGE VERSION                what apt would install for a missing one
 *     bridge NAME                              it has several ports, and forwarding is off
 *     late_forwarding                          forwarding is on, but not by sysctl.d
 *     connection CLIENT PORT SERVER PORT       the login's SSH_CONNECTION
 *     address ADDRESS                          for each of its own
 *     public 4|6 ADDRESS                       its own in that family, if the internet can reach it
 *     port PROTOCOL PORT UNIT PROGRAM          for each that is in use; UNIT may be "-"
 *     site LAYOUT NAME                         for each name that a node has at the router
 *     web_server UNIT                          it does not run, and would take port 80 or 443 at the next boot
 *     saved_ruleset FILE                       it names the cgroup of a deployment
 *     dockerd, etcd: runs UNIT, enabled UNIT or data DIRECTORY
 *     source PEER ADDRESS; blocked PEER PORT   from which address it reaches a peer; where it does not
 *     complete                                 the script has reached its end
 */
#ifndef MEMORIES_SSH_FACTS_H
#define MEMORIES_SSH_FACTS_H

#include "hosts.h"

/* The rest of the next line that begins with the words of `name`, in printable ASCII; or NULL. It moves *cursor, which
 * begins at the script's output. */
const char *facts_next(struct memories_call *call, const char **cursor, const char *name);

/* The first such line of a visited host. */
const char *host_fact(struct memories_call *call, const struct host *host, const char *name);

#endif
