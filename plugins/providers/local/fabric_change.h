/* fabric_change.h - what the files behind fabric.h share: the lock, and runs of ip(8) */
#ifndef LOCAL_FABRIC_CHANGE_H
#define LOCAL_FABRIC_CHANGE_H

#include "common/base/buffer.h"
#include "plugins/providers/local/fabric.h"

/* The fabric's own ruleset, for nft(8). */
extern const char fabric_rules[];
#define ROUTE_LOOPBACK "echo 1 >/proc/sys/net/ipv4/conf/all/route_localnet"

/* How often links are listed again. The links of a deleted namespace disappear some time later, maybe after they were
 * listed, so that they can't be deleted. */
#define LOOK_TRIES 10

/* A change of a deployment's network. */
struct fabric {
    struct fabric_names names;
    char *directory; /* the deployment's; where the scripts run */
    int lock;        /* 0: there is no directory, so that no other process can change it */
    char *holder;    /* directory of the holder of the namespaces; NULL: they are this machine's own */
    char spaces[64]; /* the directory with the namespaces' names, as this process sees it; "": there is none */
};

/* Takes the lock. Call fabric_end afterwards, also after a failure. */
int32_t fabric_begin(const struct local *local, struct fabric *fabric, struct problem *problem);
void fabric_end(struct fabric *fabric);
#define AUTO_FABRIC __attribute__((cleanup(fabric_end)))

/* Sets `spaces`. Call it again after starting a holder. */
void fabric_find_spaces(struct fabric *fabric);
/* Whether the namespace exists, and whether its file does, which a crash may leave behind. */
bool fabric_space_exists(const struct fabric *fabric, const char *space);
bool fabric_space_file_exists(const struct fabric *fabric, const char *space);
/* Runs a script of ip commands, in the fabric's namespace or here. */
int32_t fabric_run_ip(const struct fabric *fabric, bool inside, struct buffer *script, const char *purpose,
                      struct problem *problem);
/* The existing links by name: {"n11": {"master": "b0a000100-24", "up": true}}. */
json_object *fabric_list_links(const struct fabric *fabric, struct problem *problem);
/* The name has the prefix, so that a subnet of another size gets another bridge. */
void fabric_bridge_name(struct block subnet, char name[BLOCK_TEXT_BYTES]);

#endif
