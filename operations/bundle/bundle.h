/*
 * bundle.h - files of the user that a deployment keeps: references to them, and their place in the state directory
 *
 * A bundle is a manifest (manifest.h) and the objects that it names. An object is the content of one file. Each is
 * named by its SHA-256, so bundles share what they have in common. docs/internals/formats.md has more.
 *
 *     bundles/manifests/DIGEST   is there only while all its objects are
 *     bundles/objects/SHA256
 *     bundles/incoming/          what is being added (intake.h)
 */
#ifndef OPERATIONS_BUNDLE_BUNDLE_H
#define OPERATIONS_BUNDLE_BUNDLE_H

#include <json-c/json.h>
#include <openssl/evp.h>

#include "common/base/cleanup.h"
#include "common/product/names.h"

#define BUNDLE_DIGEST_BYTES 65 /* 64 hexadecimal digits and a NUL */

/* The digits of "bundle:DIGEST"; NULL for other texts, and for NULL. */
const char *bundle_digest(const char *text);
/* Whether the text is 64 hexadecimal digits in lower case. */
bool bundle_is_digest(const char *text);

/* Adds the digest of each reference anywhere in a document as a key to `digests`. 0 or MEMORIES_NO_MEMORY. */
int bundle_collect(json_object *document, json_object *digests);

/* New strings; NULL without memory. */
char *bundle_directory(const char *state_dir);
char *bundle_manifest_path(const char *state_dir, const char *digest);
char *bundle_objects_directory(const char *state_dir);
char *bundle_object_path(const char *state_dir, const char *sha256);

/* Computes a digest, with EVP_DigestUpdate in between. They fail only without memory. */
EVP_MD_CTX *bundle_hash_new(void);
int bundle_hash_end(EVP_MD_CTX *hash, char digest[BUNDLE_DIGEST_BYTES]);
DEFINE_CLEANUP(cleanup_hash, EVP_MD_CTX, EVP_MD_CTX_free)
#define AUTO_HASH __attribute__((cleanup(cleanup_hash), unused))

#endif
