/* record.h - what a gateway knows of one certificate, and its JSON for the disk and for peers
 * (docs/internals/formats.md) */
#ifndef NODE_ACME_RECORD_H
#define NODE_ACME_RECORD_H

#include "node/acme/diagnosis.h"
#include "node/acme/schedule.h"
#include "node/acme/settings.h"

#define RECORD_ID_LENGTH 32
#define RECORD_BYTES_MAX (128 << 10)
#define CHAIN_BYTES_MAX (64 << 10)

/* What the last order with a name has shown. Overruled: the authority has issued although another server answered. */
enum verdict { VERDICT_NONE = '-', VERDICT_REFUSED = 'r', VERDICT_OVERRULED = 'o' };

/* The part of a record that gateways share: the certificate, and the attempts to order it. At first all zero. */
struct order_state {
    char *chain;                    /* PEM, or NULL */
    char *names, id[X509_ID_BYTES]; /* of the chain, see x509_read_names. It may lack some of the record's names */
    int64_t advised_at;             /* for the chain's renewal, by the authority; or 0. Neither stored nor shared */
    struct lifetime lifetime;
    struct attempts attempts;
    struct diagnosis failure;          /* of the last attempt that has failed */
    char verdicts[ACME_NAMES_MAX + 1]; /* in the order of the record's names */
};

void order_state_clear(struct order_state *orders);

/* Keeps a copy of the chain. False, without a change, unless that is sound and for this key. */
bool order_state_set_chain(struct order_state *orders, const char *chain, const char *key, int64_t obtained_at);

/* Whether there is a chain, and that is for this name. */
bool order_state_serves(const struct order_state *orders, const char *name);
int64_t order_state_renewal(const struct order_state *orders, int64_t now);

/* Takes the attempts of the other, and its chain if that is newer. Returns whether `orders` has changed. */
bool order_state_merge(struct order_state *orders, struct order_state *other, int64_t now);

/* Write and read the state as members of a JSON object. The caller clears what was read, also after a failure. */
void order_state_write(const struct order_state *orders, struct buffer *text);
bool order_state_read(struct json_span object, const char *key, struct order_state *orders);

struct record {
    struct arena arena;
    char id[RECORD_ID_LENGTH + 1]; /* a digest of the next three, which never change */
    const char *directory, *key;
    struct text_list names; /* sorted */

    struct order_state orders;
    uint32_t circumstances; /* a digest of what an order depends on; 0 before the first pass */
    int64_t changed_at;     /* of the circumstances */

    /* Not stored */
    bool is_wanted, is_unsaved;
    bool is_leader;     /* this gateway wants the certificate, and is among those that all others ask */
    int64_t claimed_ms; /* since when this gateway is ordering, by the time of day; or 0 */
    struct record *next;
};

/* Each gives NULL if memory runs out, or the text is not a record. */
struct record *record_new(const char *directory, const struct text_list *names, const char *key);
struct record *record_read(const char *text, size_t length);
void record_free(struct record *record);

void record_write(const struct record *record, struct buffer *text);

/* Whether the record is for this authority and exactly these names, for which the authority counts its limits. */
bool record_is_for(const struct record *record, const char *directory, const struct text_list *names);
bool record_covers(const struct record *record, const char *name);

/* The value of a member that is a time or a count; 0 if it is not. */
int64_t record_read_number(const struct json_member *member);
void record_write_names(const struct text_list *names, struct buffer *text);

/* ---- certificate_store.c: a gateway's records, in memory and in its state directory ----
 *
 * What serves is what is in memory, so a full disk loses no certificate. The caller does the locking. */

/* At first all zero. */
struct certificate_store {
    char *path; /* of the directory that was loaded last */
    struct record *first;
};

/* Adds the records of this directory, unless it is the one that was loaded last. False: no memory. */
bool certificate_store_load(struct certificate_store *store, const char *path);
void certificate_store_clear(struct certificate_store *store);

/* Returns when the record is on the disk: 0, or a value of errno. */
int certificate_store_save(const char *path, const struct record *record);

/* Both return NULL if there is no such record. */
struct record *certificate_store_find_id(const struct certificate_store *store, const char *id);
struct record *certificate_store_find(const struct certificate_store *store, const char *directory,
                                      const struct wanted_certificate *wanted);

/* Finds or adds the record of this certificate. A record for a new key begins with the attempts for the former keys.
 * NULL: no memory. */
struct record *certificate_store_ensure(struct certificate_store *store, const char *directory,
                                        const struct wanted_certificate *wanted);

/* The record whose chain serves a name: `own`, which may be NULL, or else a former one, if possible from this ACME
 * directory, since clients may trust no other. NULL if none has a chain. */
const struct record *certificate_store_find_serving(const struct certificate_store *store, const char *directory,
                                                    const struct record *own, const char *name, int64_t now);

/* Deletes the records that are not wanted, and of no use to a rollback. */
void certificate_store_sweep(struct certificate_store *store, int64_t now);

#endif
