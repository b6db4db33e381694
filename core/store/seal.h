/*
 * seal.h - encrypts the parts of records that may have secrets: seal() and unseal() in SQL
 *
 * Every later change needs the configuration and what was made of it, and both may contain passwords. They are
 * encrypted by AES-256-GCM (NIST SP 800-38D) with a key that belongs to the store and is a file beside it. So a copy of
 * the store alone tells no secret.
 */
#ifndef CORE_STORE_SEAL_H
#define CORE_STORE_SEAL_H

#include <memories/memories.h>

#include "core/store/database.h"

#define SEAL_KEY_BYTES 32

/* The key is in DIRECTORY/memories.key. may_make: create it if it is missing, because no text is encrypted yet.
 * Otherwise, without the key, only the statements that need it fail, so that `list` still works. */
int seal_open(struct store *store, const char *directory, bool may_make, memories_error **error);
/* For a replica, which is opened without a directory. */
void seal_use_key(struct store *store, const unsigned char key[SEAL_KEY_BYTES]);
void seal_close(struct store *store);

#endif
