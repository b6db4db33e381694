/* fabric_guest.h - programs in a deployment's network that are not nodes, such as its load balancer */
#ifndef LOCAL_FABRIC_GUEST_H
#define LOCAL_FABRIC_GUEST_H

#include "plugins/providers/local/local.h"

/* A program that runs in the fabric's own namespace, where every subnet and this machine reach it. */
struct fabric_guest {
    const char *name; /* not one that a node may have */
    uint32_t address; /* 0: not known */
    uint32_t access;  /* without root: the loopback address from which its ports are relayed */
    json_object *ports;
};
/* Gives it its address and ports, or takes them away. Both can be repeated. */
int32_t fabric_add_guest(const struct local *local, const struct fabric_guest *guest, struct problem *problem);
int32_t fabric_remove_guest(const struct local *local, const struct fabric_guest *guest, struct problem *problem);

#endif
