/* packing.c - replaces the paths in a configuration by references to bundles, see packing.h */
#include "operations/packing/packing.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "common/base/encoding.h"
#include "common/product/rules.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "core/validator/schema.h"
#include "core/validator/schema_node.h"
#include "operations/archive/backup_file.h"
#include "operations/archive/bundles.h"
#include "operations/archive/source.h"
#include "operations/bundle/ignore.h"
#include "operations/bundle/intake.h"
#include "operations/bundle/pack.h"
#include "operations/bundle/sweep.h"
#include "operations/config/care_keys.h"
#include "operations/config/config.h"
#include "operations/record/defaults.h"
#include "operations/record/record.h"
#include "operations/shared/shared.h"

/* What was built for this machine. */
#define LEFT_OUT_OF_BUILDS ".venv\n/venv\nnode_modules\n__pycache__\n"
/* A developer's own settings, which no release has shipped to a build. */
#define LOCAL_ENV_FILES ".env\n.env.local\n.env.*.local\n"
#define FILES_NAMED_MAX 12
#define APPLICATION_KEY "config.workload.directory"
#define ACME_ROOT_KEY "config.network.acme.root"
#define ACME_ROOT_BYTES_MAX (1 << 20)

struct packed {
    char *path;
    char digest[BUNDLE_DIGEST_BYTES];
    bool is_file;
    struct manifest manifest; /* empty if it is in the state directory */
    struct packed *next;
};

/* ---- Sweeping ---- */

static int collect(json_object *config, void *needed)
{
    return bundle_collect(config, needed);
}

static int find_needed(json_object *needed, void *user_data, memories_error **error)
{
    memories_context *context = user_data;
    int failed = store_config_each(context->store, collect, needed, error);
    return failed ? failed : shared_collect_bundles(context, needed, error);
}

void packing_sweep(memories_context *context)
{
    AUTO_ERROR memories_error *problem = NULL;
    if (!context->store || !sweep_bundles(context->state_dir, find_needed, context, &problem))
        return;
    AUTO_FREE char *reason = error_reason(problem);
    AUTO_FREE char *text = reason ? text_format("files of earlier versions could not be removed: %s", reason) : NULL;
    context_say(context, MEMORIES_EVENT_WARNING, NULL, "sweep", text);
}

/* ---- One call ---- */

void packing_begin(struct packing *packing)
{
    if (!context_check(packing->context, NULL))
        packing->context->packing = packing;
}

void packing_remember_secrets(memories_context *context, const memories_config *given)
{
    if (!given || context_check(context, NULL))
        return;

    fingerprints_add(context, given->secrets);
    json_each(given->secret_files, file)
        private_files_remember(context, file);
}

static void packed_free(struct packed *packed)
{
    manifest_clear(&packed->manifest);
    free(packed->path);
    free(packed);
}

void packing_end(struct packing *packing)
{
    if (context_check(packing->context, NULL))
        return;
    packing->context->packing = NULL;
    for (struct packed *next; packing->packed; packing->packed = next) {
        next = packing->packed->next;
        packed_free(packing->packed);
    }
    json_object_put(packing->sources);
    json_object_put(packing->application);
    json_object_put(packing->git);
    json_object_put(packing->secrets);
    secret_forms_clear(&packing->forms);
    json_object_put(packing->node_passwords);
    fingerprints_clear(&packing->fingerprints);
    intake_close(packing->intake);
    if (packing->purpose == PACK_TO_KEEP)
        packing_sweep(packing->context);
}

static int open_intake(struct packing *packing, memories_error **error)
{
    if (packing->intake || packing->purpose == PACK_TO_LOOK)
        return 0;
    if (context_store(packing->context, error))
        packing->intake = intake_open(packing->context->state_dir, error);
    return packing->intake ? 0 : MEMORIES_FAILED;
}

/* ---- Paths ---- */

/* MEMORIES_NOT_FOUND, without an error, if the configuration has no backup with this bundle. */
static int take_from_backup(struct packing *packing, const memories_config *config, const char *digest,
                            struct manifest *manifest, memories_error **error)
{
    AUTO_BACKUP_FILE struct backup_file file = { .fd = -1 };
    int failed = config->backup_file ? backup_source_read(config->backup_file, &file, error) : MEMORIES_NOT_FOUND;
    return failed ? failed
                  : backup_bundles_read(&file, digest, packing->intake, &packing->context->cancel, manifest, error);
}

static int check_reference(struct packing *packing, const memories_config *config, const char *digest,
                           bool may_be_directory, memories_error **error)
{
    AUTO_MANIFEST struct manifest manifest = { 0 };
    AUTO_ERROR memories_error *problem = NULL;
    int failed = manifest_load(packing->context->state_dir, digest, &manifest, &problem);
    if (failed)
        failed = take_from_backup(packing, config, digest, &manifest, error);
    if (failed && failed != MEMORIES_NOT_FOUND)
        return failed;
    if (!failed && (may_be_directory || manifest_is_single_file(&manifest)))
        return 0;
    AUTO_FREE char *reason =
        failed ? error_reason(problem)
               : text_format("expected the stored copy of one file, but the bundle %.12s is not a single file", digest);
    if (!reason)
        return error_no_memory(error);
    error_set(error, MEMORIES_INVALID, "%s", reason);
    error_hint(error, "write the path of the file%s instead", may_be_directory ? " or directory" : "");
    return MEMORIES_INVALID;
}

/* The path on this machine that a value names. Only what stands in a file has a line. New string. */
static char *path_of(const memories_config *config, json_object *value)
{
    const char *text = json_object_get_string(value);
    bool is_in_file = config->directory && config_line(value) && *text != '/';
    while (is_in_file && !strncmp(text, "./", 2))
        text += 2;
    char *path = is_in_file ? text_format("%s/%s", config->directory, strcmp(text, ".") ? text : "") : strdup(text);
    for (size_t length = path ? strlen(path) : 0; length > 1 && path[length - 1] == '/';)
        path[--length] = '\0';
    return path;
}

/* Other absolute links may well have their target on a node, as that of Python's virtual environments has. */
static void warn_of_links(memories_context *context, const char *path, const struct manifest *manifest)
{
    AUTO_FREE char *top = realpath(path, NULL);
    const struct entry *first = NULL;
    size_t count = 0;
    for (size_t i = 0; top && i < manifest->count; i++)
        if (link_needs_this_machine(&manifest->entries[i], top) && !count++)
            first = &manifest->entries[i];
    AUTO_FREE char *text =
        first
            ? text_format("symbolic links are shipped unchanged, and %zu of the links in %s will be broken on a node, "
                          "such as %s -> %s",
                          count, path, first->path, first->target)
            : NULL;
    context_say(context, MEMORIES_EVENT_WARNING, NULL, "pack", text);
}

/* Selects the private files of one directory. */
struct selection {
    const struct packing *packing;
    const char *top;
    const char *real_top; /* without links; or NULL */
    bool withholds_settings;
    bool is_static_site;
    json_object *withheld, *shipped, *suspects; /* paths below `top` */
};

static bool was_secrets_file(const struct selection *selection, const char *path)
{
    AUTO_FREE char *real_path =
        text_format("%s%s", selection->real_top ?: selection->top, path + strlen(selection->top));
    return !real_path || private_files_is_secrets_path(selection->packing, real_path);
}

/* A tree's is_private. The server of a static site refuses only the names that begin with a dot. */
static bool is_withheld(const char *path, const struct stat *info, void *user_data)
{
    const struct selection *selection = user_data;
    if (S_ISREG(info->st_mode) && was_secrets_file(selection, path))
        return true;

    enum privacy privacy = private_files_classify(selection->packing, path, info);
    if (privacy == PRIVACY_SUSPECT)
        json_add_string(selection->suspects, path + strlen(selection->top) + 1);
    if (privacy != PRIVACY_SETTINGS)
        return privacy == PRIVACY_SECRET;
    if (selection->withholds_settings || (selection->is_static_site && *basename(path) != '.'))
        return true;

    json_add_string(selection->shipped, path + strlen(selection->top) + 1);
    return false;
}

static void warn_of_withheld(const struct selection *selection)
{
    static const char note[] =
        "these files are not shipped, because they may contain secrets: %s; if a program needs one "
        "of these files, add a line such as !/.env to %s/" IGNORE_FILE
        " (to keep the file excluded and hide this note, add the same line without its leading "
        "\"!\")%s";
    const char *rule = selection->withholds_settings ? "; the setting `defaults: \"1.0\"` excludes fewer files" : "";
    json_object *files = selection->withheld;
    AUTO_FREE char *names = json_count(files) ? json_join(files, NULL, ", ", FILES_NAMED_MAX) : NULL;
    AUTO_FREE char *text = names ? text_format(note, names, selection->top, rule) : NULL;
    context_say(selection->packing->context, MEMORIES_EVENT_WARNING, NULL, "pack", text);
}

static void warn_of_shipped(const struct selection *selection)
{
    static const char note[] =
        "these files are shipped unencrypted because of defaults: \"1.0\", although they may contain "
        "secrets: %s; to exclude a file, add a line such as /.env to %s/" IGNORE_FILE
        " (to keep shipping the file and hide this note, add the line !/.env instead)";
    json_object *files = selection->shipped;
    AUTO_FREE char *names = json_count(files) ? json_join(files, NULL, ", ", FILES_NAMED_MAX) : NULL;
    AUTO_FREE char *text = names ? text_format(note, names, selection->top) : NULL;
    context_say(selection->packing->context, MEMORIES_EVENT_WARNING, NULL, "pack", text);
}

static void warn_of_suspects(const struct selection *selection)
{
    static const char note[] =
        "these files are shipped, but may contain old secrets, from before the deployment's recovery "
        "or an upgrade: %s; to exclude a file, add a line /NAME to %s/" IGNORE_FILE
        " (to keep shipping the file and hide this note, add the line !/NAME instead)";
    json_object *files = selection->suspects;
    AUTO_FREE char *names = json_count(files) ? json_join(files, NULL, ", ", FILES_NAMED_MAX) : NULL;
    AUTO_FREE char *text = names ? text_format(note, names, selection->top) : NULL;
    context_say(selection->packing->context, MEMORIES_EVENT_WARNING, NULL, "pack", text);
}

/* The lines that precede those of the ignore file; or NULL. */
static const char *left_out_of(json_object *workload, bool withholds_settings)
{
    if (!json_get(workload, "build"))
        return NULL;
    return withholds_settings ? LEFT_OUT_OF_BUILDS : LEFT_OUT_OF_BUILDS LOCAL_ENV_FILES;
}

static const struct packed *pack(struct packing *packing, const memories_config *config, const char *path,
                                 bool may_be_directory, memories_error **error)
{
    for (const struct packed *known = packing->packed; known; known = known->next)
        if (!strcmp(known->path, path) && (may_be_directory || known->is_file))
            return known;
    struct packed *packed = calloc(1, sizeof *packed);
    if (!packed || !(packed->path = strdup(path))) {
        free(packed);
        return error_null(error);
    }

    memories_context *context = packing->context;
    json_object *workload = json_get(config->config, "workload");
    AUTO_JSON json_object *withheld = json_object_new_array(), *shipped = json_object_new_array();
    AUTO_JSON json_object *suspects = json_object_new_array();
    AUTO_FREE char *real_top = realpath(path, NULL);
    struct selection selection = { .packing = packing,
                                   .top = path,
                                   .real_top = real_top,
                                   .withholds_settings = defaults_have(config->defaults, RULE_WITHHOLD_PRIVATE_FILES),
                                   .is_static_site = json_get(workload, "static"),
                                   .withheld = withheld,
                                   .shipped = shipped,
                                   .suspects = suspects };
    const struct tree tree = { .path = path,
                               .may_be_directory = may_be_directory,
                               .state_dir = context->state_dir,
                               .cancel = &context->cancel,
                               .withheld = withheld,
                               .left_out = left_out_of(workload, selection.withholds_settings),
                               .is_private = is_withheld,
                               .user_data = &selection };

    AUTO_FREE char *doing = packing->intake ? text_format("packing %s", path) : NULL;
    context_say(context, MEMORIES_EVENT_PHASE, NULL, "pack", doing);
    if (pack_tree(&tree, packing->intake, &packed->manifest, packed->digest, error)) {
        packed_free(packed);
        return NULL;
    }

    warn_of_links(context, path, &packed->manifest);
    warn_of_withheld(&selection);
    warn_of_shipped(&selection);
    warn_of_suspects(&selection);
    packed->is_file = manifest_is_single_file(&packed->manifest);
    if (packing->intake)
        manifest_clear(&packed->manifest);
    packed->next = packing->packed;
    return packing->packed = packed;
}

/* A topology's `plan` sees no files, and a bundle is not kept as a secret. What is no file, packing refuses. */
static int check_acme_root(const char *path, memories_error **error)
{
    struct stat info;
    if (stat(path, &info) || !S_ISREG(info.st_mode))
        return 0;
    size_t length;
    AUTO_FREE char *bytes = file_read(path, ACME_ROOT_BYTES_MAX, &length, error);
    AUTO_FREE char *text = bytes ? encoding_read(bytes, &length) : NULL;
    if (!text)
        return bytes ? error_no_memory(error) : MEMORIES_FAILED;
    bool has_key = strstr(text, "PRIVATE KEY-----");
    if (!has_key && strstr(text, "-----BEGIN CERTIFICATE-----"))
        return 0;
    error_set(error, MEMORIES_INVALID, "%s %s", path,
              has_key ? "contains a private key, which would be copied to the nodes"
                      : "is not a certificate in PEM format");
    error_hint(error, "specify a file with only the certificate authority's certificate: openssl x509 -in FILE -out "
                      "root.pem");
    return MEMORIES_INVALID;
}

static void note_application(struct packing *packing, const char *path, const char *reference)
{
    if (packing->purpose == PACK_TO_LOOK || packing->application)
        return;
    packing->application = json_object_new_string(reference);
    packing->git = git_commit_describe(path);
}

static int replace_path(struct packing *packing, const memories_config *config, json_object *place,
                        memories_error **error)
{
    json_object *value = json_get(place, "value");
    bool may_be_directory = !json_get_bool(place, "is_file", false);
    const char *digest = bundle_digest(json_object_get_string(value));
    if (digest)
        return check_reference(packing, config, digest, may_be_directory, error);
    AUTO_FREE char *path = path_of(config, value);
    if (path && !strcmp(json_get_string(place, "path"), ACME_ROOT_KEY) && check_acme_root(path, error))
        return MEMORIES_FAILED;
    const struct packed *packed = path ? pack(packing, config, path, may_be_directory, error) : error_null(error);
    if (!packed)
        return MEMORIES_FAILED;
    AUTO_FREE char *reference = text_format(BUNDLE_PREFIX "%s", packed->digest);
    bool is_source = !may_be_directory && *json_object_get_string(value) == '/';
    if (is_source && !packing->sources)
        packing->sources = json_object_new_object();
    if (!reference || (is_source && sources_note(packing->sources, json_get_string(place, "path"), path, reference)))
        return error_no_memory(error);
    if (json_says(place, "path", APPLICATION_KEY))
        note_application(packing, path, reference);
    return json_object_set_string(value, reference) ? 0 : error_no_memory(error);
}

/* Other defaults select other files, but only when the directory is packed again. */
static void warn_of_old_selection(memories_context *context, const memories_config *config, json_object *record,
                                  json_object *place)
{
    if (!record || config->defaults == DEFAULTS_UNKNOWN)
        return;
    if (json_get_bool(place, "is_file", false) || !bundle_digest(json_get_string(place, "value")))
        return;

    bool withholds = defaults_have(config->defaults, RULE_WITHHOLD_PRIVATE_FILES);
    if (withholds == defaults_have(defaults_of_record(record), RULE_WITHHOLD_PRIVATE_FILES))
        return;

    AUTO_FREE char *text =
        text_format("%s keeps the files that were packed earlier, so the new setting `defaults: \"%s\"` has no "
                    "effect on them yet; .env and similar files are %s when you run: memories update %s FILE",
                    json_get_string(place, "path"), defaults_text(config->defaults), withholds ? "removed" : "added",
                    record_id(record));
    context_say(context, MEMORIES_EVENT_WARNING, NULL, "pack", text);
}

int packing_replace_paths(memories_context *context, memories_config *config, const char *topology,
                          const char *provider, json_object *record, memories_error **error)
{
    const struct plugin *planner = context_topology(context, topology, config->config, error);
    const struct plugin *maker = planner ? context_provider(context, provider, config->config, error) : NULL;
    if (!maker || care_keys_settle(config, planner->description, maker->description, error))
        return MEMORIES_FAILED;
    const struct schema *schema = config_schema(planner, maker, error);
    if (!schema)
        return MEMORIES_FAILED;
    if (secret_entries_settle(context, config, planner->description, schema, error))
        return MEMORIES_INVALID;

    AUTO_JSON json_object *places = schema_bundles(schema, config->config, "config");
    if (!json_count(places))
        return places ? 0 : error_no_memory(error);
    int failed = FIRST_FAILURE(config_check(config, schema, error), open_intake(context->packing, error),
                               shared_fetch_bundles(context, config->config, error),
                               private_files_learn(context->packing, config, record, error));
    json_each_while(places, place, !failed) {
        memories_error *problem = NULL;
        warn_of_old_selection(context, config, record, place);
        if (!replace_path(context->packing, config, place, &problem))
            continue;
        error_where(&problem, "%s", json_get_string(place, "path"));
        config_locate(config, problem);
        failed = error_move(error, problem);
    }
    return failed ? failed : model_files_check(context, config, error);
}

/* ---- References ---- */

/* A bundle that this call has only looked at, or NULL. */
static const struct packed *find_looked_at(const memories_context *context, const char *digest)
{
    const struct packing *packing = context->packing;
    const struct packed *packed = packing && packing->purpose == PACK_TO_LOOK ? packing->packed : NULL;
    while (packed && strcmp(packed->digest, digest))
        packed = packed->next;
    return packed;
}

const struct manifest *packing_manifest(const memories_context *context, const char *digest, struct manifest *loaded)
{
    const struct packed *packed = find_looked_at(context, digest);
    return packed ? &packed->manifest : manifest_load(context->state_dir, digest, loaded, NULL) ? NULL : loaded;
}

/* The manifest of a directory may be long, and is not read. */
char *packing_file(const memories_context *context, const char *digest)
{
    const struct packed *packed = find_looked_at(context, digest);
    if (packed)
        return packed->is_file ? realpath(packed->path, NULL) : NULL;
    AUTO_FREE char *path = bundle_manifest_path(context->state_dir, digest);
    AUTO_MANIFEST struct manifest manifest = { 0 };
    struct stat info;
    if (!path || stat(path, &info) || info.st_size > MANIFEST_SINGLE_BYTES_MAX ||
        manifest_load(context->state_dir, digest, &manifest, NULL) || !manifest_is_single_file(&manifest))
        return NULL;
    return bundle_object_path(context->state_dir, manifest.entries[0].sha256);
}

static int tell_directory(const memories_context *context, const char *digest, const char *reference,
                          json_object *request)
{
    AUTO_FREE char *manifest = bundle_manifest_path(context->state_dir, digest);
    AUTO_FREE char *objects = bundle_objects_directory(context->state_dir);
    if (!manifest || !objects)
        return MEMORIES_NO_MEMORY;
    if (access(manifest, F_OK))
        return 0;
    json_object *told = json_set_new_object(json_ensure_object(request, "bundle_directories"), reference);
    return json_set_string(told, "manifest", manifest) | json_set_string(told, "objects", objects);
}

static int tell_bundle(const memories_context *context, const char *digest, json_object *request)
{
    AUTO_FREE char *path = packing_file(context, digest);
    AUTO_FREE char *reference = text_format(BUNDLE_PREFIX "%s", digest);
    if (!reference)
        return MEMORIES_NO_MEMORY;
    return path ? json_set_string(json_ensure_object(request, "bundle_files"), reference, path)
                : tell_directory(context, digest, reference, request);
}

int packing_tell_files(const memories_context *context, json_object *request)
{
    AUTO_JSON json_object *digests = json_object_new_object();
    int failed = digests ? bundle_collect(request, digests) : MEMORIES_NO_MEMORY;
    json_each_member(digests, digest, unused)
        if (!failed)
            failed = tell_bundle(context, digest, request);
    return failed;
}
