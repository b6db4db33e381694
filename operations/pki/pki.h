/*
 * pki.h - the certificate authority of a deployment, and its secrets
 *
 * EC P-256. The authority, the client identity and the nodes' certificates are files below `directory` (0700, files
 * 0600): they never leave the operator's machine except for a node's own pair, and are never in the store.
 */
#ifndef OPERATIONS_PKI_PKI_H
#define OPERATIONS_PKI_PKI_H

#include <json-c/json.h>
#include <openssl/types.h>
#include <stdint.h>

#include <memories/memories.h>

#include "operations/pki/dates.h"

/* ---- rotation.c: new keys for a deployment that runs, and a new certificate authority, step by step ----
 *
 * The step is a file beside the secrets, so that interrupted work can continue. When one authority replaces another,
 * each step has to reach all nodes before the next begins: so no node is ever shown a certificate of an authority that
 * it does not trust. That needs both keys: where the former authority's is lost, there is one step for all. */

enum rotation {
    ROTATION_NONE,
    ROTATION_KEYS,   /* all pairs get new keys, under the same authority */
    ROTATION_TRUST,  /* the next authority exists, and is trusted beside the present one */
    ROTATION_SIGN,   /* it signs, and the former one is still trusted */
    ROTATION_LEAVE,  /* the former one is not trusted any more */
    ROTATION_AT_ONCE /* the former one's key is lost: nodes refuse each other until all have certificates of the next */
};

/* ---- shipper.c: the only identity that receivers accept (docs/internals/shipping.md) ----
 *
 * It is made for each use and never written down, so nothing can hand it out. */

/* As PEM. Begins with zeros. */
struct shipper {
    char *certificate, *key;
};

/* With the authority's key and certificate. false: OpenSSL's errors tell why. */
bool shipper_make(struct shipper *shipper, EVP_PKEY *ca_key, X509 *ca_certificate);
void shipper_clear(struct shipper *shipper);

/* ---- pki.c ---- */

/* The reference to the list of revoked certificates. */
#define SECRET_REVOCATIONS "secret:ca/revocations"

struct secrets;

/* Opens (does not create) the secrets kept in `directory`. */
struct secrets *secrets_open(const char *directory, const char *deployment, memories_error **error);
void secrets_free(struct secrets *secrets);
/* Empties the cache of secrets_get. */
void secrets_forget(struct secrets *secrets);
const char *secrets_directory(const struct secrets *secrets);

/* Which pairs get a new key and certificate although the present ones fit. This needs the CA's key. */
enum secrets_renewal {
    RENEW_NOTHING,
    RENEW_WIDE,  /* certificates that are a client's without need, as earlier versions made them for all nodes */
    RENEW_NODES, /* the pairs that belong to one node */
    RENEW_ALL    /* all pairs but the authority's */
};

/* Makes what is missing: the CA, the client pair, and a pair for each holder: "node/NAME", "server/NAME" for a node
 * that is a client of nobody, or "group/NAME", which several nodes share. holders[i] has the comma-separated
 * addresses[i] (a group has none); a holder whose addresses changed, or whose certificate has less than a third of its
 * time left, gets a new one with its old key. What exists and fits stays. Without the CA's key (below) nothing can be
 * made: MEMORIES_UNSUPPORTED names what is missing. */
int secrets_renew(struct secrets *secrets, const char *const *holders, const char *const *addresses, size_t count,
                  enum secrets_renewal renewal, memories_error **error);

/* The same for one holder alone. The authority must be there, with its key. */
int secrets_renew_holder(struct secrets *secrets, const char *holder, const char *addresses,
                         enum secrets_renewal renewal, memories_error **error);

/* For all nodes of a spec, and for the groups that the files of nodes name; addresses are those of choices.nodes. It
 * also makes the tokens that the spec names, its login key, and what its sites need. */
int secrets_prepare_for(struct secrets *secrets, json_object *spec, json_object *choices, enum secrets_renewal renewal,
                        memories_error **error);

/* The text behind "secret:node/node1/key" and its like (docs/sdk/documents.md); belongs to `secrets`, which caches it. Safe
 * from several threads. NULL and an error when there is none. */
const char *secrets_get(struct secrets *secrets, const char *reference, size_t *bytes, memories_error **error);

/* The files with which a client connects to the deployment: {"ca_certificate", "client_certificate", "client_key"};
 * NULL when they are not there. New reference. */
json_object *secrets_client_files(const struct secrets *secrets);

/* How long the certificate "secret:…/certificate" is valid. false: there is none. */
bool secrets_dates(const struct secrets *secrets, const char *reference, struct dates *dates);

/* The same with what it is good for, which takes many times as long to find out. */
struct validity {
    struct dates dates;
    bool is_client; /* nodes accept its holder as a client */
    bool is_revoked;
};
/* false: there is none. */
bool secrets_validity(const struct secrets *secrets, const char *reference, struct validity *validity);

/* Fills a shipper, which the caller has to clear in any case. This needs the CA's key. */
int secrets_make_shipper(struct secrets *secrets, struct shipper *shipper, memories_error **error);
/* Keeps a secret that recovery has found on a node. One that is kept already does not change. */
int secrets_put(struct secrets *secrets, const char *reference, const char *text, memories_error **error);

/* Whether the files of a spec's nodes name SECRET_REVOCATIONS. */
bool secrets_revocations_are_read(json_object *spec);
/* Makes the list of revoked certificates if it is missing, and empties it after its authority was replaced.
 * secrets_prepare_for does this for a spec that names the list. */
int secrets_prepare_revocations(struct secrets *secrets, memories_error **error);
/* Revokes the certificates of a node, if it has any of its own. The next secrets_renew for its name makes a new key.
 * This needs the CA's key. MEMORIES_QUOTA: the list is full. */
int secrets_revoke(struct secrets *secrets, const char *node, memories_error **error);
/* A number that grows with each change of the list; 0: there is no list; -1: it can't be read. */
int64_t secrets_revocations_number(const struct secrets *secrets);

/* The number of trusted authorities: two while one replaces the other. */
size_t secrets_authorities(struct secrets *secrets);

/* Begins a rotation of all keys, and with `authority` of the certificate authority too; continues one that has begun.
 * The step is on disk when it returns, and secrets_renew does what the step asks for. Unless secrets_have_authority
 * that is ROTATION_AT_ONCE, whatever is known of the former certificates. */
int secrets_rotate(struct secrets *secrets, bool authority, memories_error **error);
enum rotation secrets_rotation(const struct secrets *secrets);
/* Goes to the next step. All nodes must have the files of the present one. */
int secrets_rotation_advance(struct secrets *secrets, memories_error **error);

/* Whether the CA's certificate and key are both here, so that another can take its place in steps. */
bool secrets_have_authority(const struct secrets *secrets);
/* Whether the CA is known by its certificate alone: its key has been lost. */
bool secrets_lack_authority(const struct secrets *secrets);

/* inheritance.c: copies the authority, the client's pair, the tokens and the sites' keys. It can be repeated. */
int secrets_inherit(struct secrets *heir, const struct secrets *owner, memories_error **error);
/* After that: adds a chain to the request of the certificate `id` of a spec, so that gateways begin with it. records:
 * of the predecessor's gateway (docs/internals/formats.md). MEMORIES_NOT_FOUND, without an error: none has one for its key. */
int secrets_inherit_chain(struct secrets *heir, const char *id, json_object *records, memories_error **error);

/* Removes the directory, without overwriting the files. */
int secrets_remove(struct secrets *secrets, memories_error **error);

#endif
