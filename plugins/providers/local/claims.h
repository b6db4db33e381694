/*
 * claims.h - which deployment holds which CIDR of addresses
 *
 * The nodes of a deployment get addresses out of /24 networks that belong to this deployment alone: loopback
 * addresses without namespaces, access addresses with them. The claim on such a network is a symbolic link,
 * CLAIMS/127.84.12.0_24 -> DEPLOYMENT. A link is created in one step, and if two processes try at the same moment,
 * one of them fails.
 */
#ifndef LOCAL_CLAIMS_H
#define LOCAL_CLAIMS_H

#include <stdint.h>

#include "plugins/providers/local/problem.h"
#include "sdk/kit/block.h"

/* Finds a random free network of the size `prefix` in `pool`. */
typedef bool block_taken_fn(void *context, struct block block);
bool block_pick(struct block pool, unsigned prefix, block_taken_fn *taken, void *context, struct block *block);

/* Claims are in the directory `claims`. To claim a network that the deployment holds already is success; if another
 * deployment holds it, the code is MEMORIES_CONFLICT. Only the holder can release it. */
int32_t block_claim(const char *claims, struct block block, const char *deployment, struct problem *problem);
int32_t block_release(const char *claims, struct block block, const char *deployment, struct problem *problem);
/* The name of the claim on a network. */
void block_claim_name(struct block block, char name[BLOCK_TEXT_BYTES]);

#endif
