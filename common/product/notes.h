/* notes.h - how the Memories Server tells which notes it has, and how topologies order it to go on with others */
#ifndef COMMON_PRODUCT_NOTES_H
#define COMMON_PRODUCT_NOTES_H

/* A header of /healthz: "LINEAGE REVISION", with one of the two words behind it if that applies; or "none". */
#define SERVER_LINEAGE_HEADER "Memories-Lineage"
#define SERVER_LINEAGE_NONE "none"
#define SERVER_LINEAGE_DETACHED "detached"   /* a replica: its log is another one, or has gone back */
#define SERVER_LINEAGE_DISPLACED "displaced" /* a primary: its files were removed or replaced while it ran */

/* The token that a deployment's server has unless its configuration says otherwise. It writes in all spaces. */
#define SERVER_FIRST_TOKEN "first"

/* Those of an entry of server.gateway.tokens that names none. */
#define SERVER_DEFAULT_RIGHT "read"
#define SERVER_DEFAULT_SPACE "default"

/* A swarm's volume with the notes, and its service. */
#define NOTES_VOLUME "memories-db"

/* A primary that has no notes begins a store after a POST to this, with the right `replicate`. */
#define SERVER_BEGIN_PATH "/v1/begin"

/* A detached server drops its notes if etcd has a key of this and its lineage. */
#define SERVER_RELOAD_KEYS "/memories-server/reload/"

/* In its data directory. It builds these files again, and they may still have words of deleted notes: no backup has
 * them. */
#define SERVER_INDEX_PATH "notes/index"

/* The server's rules (rules.h), each "true" or "false". Unlike options, variables are ignored by an older server. */
#define SERVER_IMPORT_KEEPS_BOTH "MEMORIES_SERVER_IMPORT_KEEPS_BOTH"
#define SERVER_FORGET_NEEDS_COUNT "MEMORIES_SERVER_FORGET_NEEDS_COUNT"
#define SERVER_REFUSE_EMPTY_FILTERS "MEMORIES_SERVER_REFUSE_EMPTY_FILTERS"
#define SERVER_IMPORT_CONVERTS_NUMBERS "MEMORIES_SERVER_IMPORT_CONVERTS_NUMBERS"

#endif
