/*
 * packing.h - replaces the paths in a configuration by references to bundles, for the time of one public call
 *
 * A call that only looks (validate, plan) writes nothing: its bundles have a manifest in memory, and no objects.
 */
#ifndef OPERATIONS_PACKING_PACKING_H
#define OPERATIONS_PACKING_PACKING_H

#include <json-c/json.h>

#include "operations/bundle/scan.h"
#include "operations/context/context.h"
#include "operations/record/fingerprints.h"

enum packing_purpose { PACK_TO_LOOK, PACK_TO_KEEP };

struct schema;

struct packing {
    memories_context *context; /* may be NULL, as the argument of a public call */
    enum packing_purpose purpose;
    struct intake *intake;     /* open from the first bundle that is kept; it holds off the sweeping */
    struct packed *packed;     /* the paths that have been read */
    json_object *sources;      /* of these, see sources.c; or NULL */
    json_object *application;  /* the reference to the application's directory, if that is among them; or NULL */
    json_object *git;          /* its git_commit_describe; or NULL */
    json_object *secrets;      /* {a secret's value or the configuration's text: its name}; or NULL */
    size_t secret_bytes;       /* a longer file has none of them, in any encoding */
    struct secret_forms forms; /* of the same secrets */
    struct fingerprints fingerprints;
    json_object *node_passwords; /* {name: value} as read from the node; or NULL */
    bool lacks_node_passwords;   /* neither the register nor the node has told them */
    bool lacks_previous_secrets; /* after a recovery */
};

/* Declares the packing of a public call, which is context->packing until the end of the scope. */
#define PACKING(context_, purpose_)                                                                                   \
    __attribute__((cleanup(packing_end))) struct packing packing_ = { .context = (context_), .purpose = (purpose_) }; \
    packing_begin(&packing_)
void packing_begin(struct packing *packing);
void packing_end(struct packing *packing);
/* Has later calls withhold the files of the secrets in `given` (may be NULL), even if this call is refused. */
void packing_remember_secrets(memories_context *context, const memories_config *given);

/* Packs what the keys with the formats "bundle" and "file-bundle" name, after checking the configuration. A path is
 * read once in a call, however often it comes. A bundle that a reference names is taken from the configuration's backup
 * if the state directory lacks it. The paths of `backup` become absolute. record: the deployment's, or NULL. */
int packing_replace_paths(memories_context *context, memories_config *config, const char *topology,
                          const char *provider, json_object *record, memories_error **error);

/* private_files.c: learns what the call was given, and the registers of `record` and of this machine's other
 * deployments, which may come from the same directory; also the fingerprints of previous secrets. */
int private_files_learn(struct packing *packing, const memories_config *config, json_object *record,
                        memories_error **error);
/* Whether the node may have generated passwords that the register lacks. The caller can then set node_passwords. */
bool private_files_need_node(memories_context *context, json_object *record);

enum privacy {
    PRIVACY_NONE,
    PRIVACY_SUSPECT,  /* it has the form of a secret that the register lacks: shipped with a warning */
    PRIVACY_SETTINGS, /* an environment file or a configuration: RULE_WITHHOLD_PRIVATE_FILES decides */
    PRIVACY_SECRET,   /* a secret's file, or version control: withheld under all defaults */
};
enum privacy private_files_classify(const struct packing *packing, const char *path, const struct stat *info);
/* These add a dotenv file of config->secret_files to the fingerprints, and tell whether a real path was that of one. */
void private_files_remember(memories_context *context, json_object *file);
bool private_files_is_secrets_path(const struct packing *packing, const char *real_path);
/* Whether a file name is .env or a similar one. */
bool private_files_is_env_file(const char *name);

/* The manifest of a bundle of this call or of the state directory; NULL if it can't be read. It is borrowed from the
 * call, or is `loaded`, which the caller clears in any case. */
const struct manifest *packing_manifest(const memories_context *context, const char *digest, struct manifest *loaded);

/* The absolute path at which the bundle of a single file can be read during this call. New string; NULL if there is no
 * such file. */
char *packing_file(const memories_context *context, const char *digest);

/* Adds "bundle_files" to a request for a topology, if it refers to bundles of single files: {reference: the absolute
 * path at which the content can be read during this call}; and "bundle_directories" for the others that the state
 * directory has. 0 or MEMORIES_NO_MEMORY. */
int packing_tell_files(const memories_context *context, json_object *request);

/* Removes the bundles that no configuration on record refers to, as the end of a call with PACK_TO_KEEP does. A failure
 * is a warning. */
void packing_sweep(memories_context *context);

/* ---- secret_entries.c: workload.secrets, and the entries of dotenv files ---- */

/* For packing_replace_paths: turns workload.secrets into variables, and the entries that the configuration refers to
 * into its secrets. topology: its description. */
int secret_entries_settle(memories_context *context, memories_config *config, json_object *topology,
                          const struct schema *schema, memories_error **error);
/* Afterwards: refuses a name of workload.secrets that has no value, neither given nor among `recorded` (may be NULL).
 * With a dotenv file, it warns of each other secret that will get a random value. */
int secret_entries_require(memories_context *context, const memories_config *config, json_object *recorded,
                           memories_error **error);

/* ---- sources.c: the files behind a deployment's references, as far as they were named by absolute paths ----
 *
 * An update without a configuration takes such a file again if it has changed since it was read: scripts build an
 * image's archive in its place, and then run `memories update ID`. The record has them as {"PLACE REFERENCE": path,
 * path: its stamp}, where PLACE is such as config.services[0].image_archive. */

/* Notes that the file was just read, and has this reference at this place. 0 or MEMORIES_NO_MEMORY. */
int sources_note(json_object *sources, const char *place, const char *path, const char *reference);
/* Those on record (may be NULL) with those of this call (may be NULL), without the oldest of very many. *merged: a new
 * reference; NULL if there are none. 0 or MEMORIES_NO_MEMORY. */
int sources_merge(json_object *recorded, json_object *read, json_object **merged);
/* Puts the path in place of each reference in a configuration whose file has changed. 0 or MEMORIES_NO_MEMORY. */
int sources_put_changed(json_object *sources, json_object *config);

/* ---- git_commit.c ---- */

/* {"commit", "dirty": whether the directory has changed or untracked files, if that is known}. New reference; NULL if
 * the directory is in no commit, or git can't tell. */
json_object *git_commit_describe(const char *directory);

/* ---- model_files.c: looks into the files that server.models names, which a topology can't do ---- */

/* For a valid configuration whose paths are packed. Refuses a file that is not GGUF or has another sha256, and a
 * directory without llama-server. */
int model_files_check(const memories_context *context, const memories_config *config, memories_error **error);

/* Adds "without_pooling" to a request of `plan`: {reference: true} of the files for embeddings that do not say how the
 * vectors of a text's tokens become one. 0 or MEMORIES_NO_MEMORY. */
int model_files_tell(const memories_context *context, json_object *request);

#endif
