/* worker_plan.c - checks server.sources and server.models, and turns them into the worker's settings; see worker.h */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/product/specifiers.h"
#include "plugins/common/worker.h"

#define MEMORY_MIB 1024
#define CHAT_TOKENS "8192"
#define TEXT_TOKENS "2048" /* a text to embed has to fit into one batch */

json_object *worker_sources(const struct spec *spec)
{
    return json_get_array(json_get_object(spec->config, "server"), "sources");
}

json_object *worker_models(const struct spec *spec)
{
    return json_get_array(json_get_object(spec->config, "server"), "models");
}

bool worker_is_wanted(const struct spec *spec)
{
    return json_count(worker_sources(spec)) || json_count(worker_models(spec));
}

static json_object *options_of(const struct spec *spec)
{
    return json_get_object(json_get_object(spec->config, "server"), "worker");
}

int64_t worker_memory_mib(const struct spec *spec)
{
    return json_get_int(options_of(spec), "memory_mib", MEMORY_MIB);
}

static const char *kept(struct spec *spec, const char *text)
{
    spec->failed |= !text;
    return text;
}

/* ---- Checking ---- */

/* One source or model. */
struct entry {
    struct memories_call *call;
    const char *list; /* "sources" or "models" */
    size_t index;
    json_object *keys;
};

static const char *place_of(const struct entry *entry, const char *key)
{
    return plugin_format(entry->call, "config.server.%s[%zu]%s%s", entry->list, entry->index, *key ? "." : "", key);
}

static int32_t require_one_of(const struct entry *entry, const char *first, const char *second, const char *hint)
{
    bool has_first = json_get(entry->keys, first), has_second = json_get(entry->keys, second);
    if (has_first != has_second)
        return MEMORIES_OK;
    return plugin_fail(entry->call, MEMORIES_INVALID, place_of(entry, ""), hint, "expected either %s or %s, found %s",
                       first, second, has_first ? "both" : "neither");
}

/* keys: the last one is NULL. */
static int32_t refuse_keys(const struct entry *entry, const char *const *keys, const char *owner)
{
    for (; *keys; keys++)
        if (json_get(entry->keys, *keys))
            return plugin_fail(entry->call, MEMORIES_INVALID, place_of(entry, *keys), "remove the key",
                               "only %s accepts the key %s", owner, *keys);
    return MEMORIES_OK;
}
#define REFUSE_KEYS(entry, owner, ...) refuse_keys(entry, (const char *const[]){ __VA_ARGS__, NULL }, owner)

static int32_t require_key(const struct entry *entry, const char *key, const char *hint)
{
    return json_get(entry->keys, key)
               ? MEMORIES_OK
               : plugin_fail(entry->call, MEMORIES_INVALID, place_of(entry, ""), hint, "the key %s is missing", key);
}

static int32_t check_map(const struct entry *entry)
{
    int32_t code = require_one_of(entry, "path", "url", "set `path` for a local file, or `url` for a file on a server");
    if (!code && json_get(entry->keys, "path"))
        code = REFUSE_KEYS(entry, "a source with a url", "allow_addresses", "authority", "refresh_s");
    return code ? code
                : REFUSE_KEYS(entry, "a source of the kind `stac`", "preset", "collection", "assets_from", "measures",
                              "mask", "scale", "offset", "nodata", "cloud_cover_max", "timeout_s");
}

static int32_t check_catalogue(const struct entry *entry)
{
    int32_t code =
        FIRST_FAILURE(REFUSE_KEYS(entry, "a source of the kind `vector`", "path", "layer", "crs", "refresh_s"),
                      require_key(entry, "url", "give the address of the catalogue's STAC API"));
    if (code || json_get(entry->keys, "preset"))
        return code;
    code = require_key(entry, "collection", "set `collection` to a collection of the STAC catalogue, or set `preset`");
    return code ? code : require_key(entry, "measures", "add a measure, such as {red: {formula: band, bands: [red]}}");
}

static int32_t check_source(const struct entry *entry)
{
    if (!strcmp(json_get_string(entry->keys, "name"), "memories"))
        return plugin_fail(entry->call, MEMORIES_INVALID, place_of(entry, "name"), "choose another name",
                           "the name \"memories\" is reserved for the collection of notes");
    return strcmp(json_get_string(entry->keys, "kind"), "vector") ? check_catalogue(entry) : check_map(entry);
}

static int32_t check_model(const struct entry *entry)
{
    int32_t code = require_one_of(entry, "url", "file", "set `url` for an endpoint, or `file` for a local GGUF file");
    if (code)
        return code;
    if (json_get(entry->keys, "url"))
        return REFUSE_KEYS(entry, "a model with a file", "sha256", "program", "package", "image", "arguments");
    return REFUSE_KEYS(entry, "a model with a url", "key", "model", "dimensions", "allow_addresses", "authority");
}

static int32_t check_list(struct spec *spec, const char *name, json_object *list, int32_t check(const struct entry *))
{
    for (size_t i = 0; i < json_count(list); i++) {
        const struct entry entry = { spec->call, name, i, json_at(list, i) };
        for (size_t k = 0; k < i; k++)
            if (json_object_equal(json_get(entry.keys, "name"), json_get(json_at(list, k), "name")))
                return plugin_fail(spec->call, MEMORIES_INVALID, place_of(&entry, "name"), "choose another name",
                                   "the entry config.server.%s[%zu] has the same name as this entry", name, k);
        int32_t code = check(&entry);
        if (code)
            return code;
    }
    return MEMORIES_OK;
}

int32_t worker_plan_read(struct spec *spec)
{
    json_object *models = worker_models(spec), *tokens = json_get(spec->document, "tokens");
    int32_t code = FIRST_FAILURE(check_list(spec, "sources", worker_sources(spec), check_source),
                                 check_list(spec, "models", models, check_model));
    if (code || !worker_is_wanted(spec))
        return code;
    SPEC_ADD_WORDS(spec, tokens, WORKER_NAME);
    if (json_find_having(models, "file"))
        SPEC_ADD_WORDS(spec, tokens, MODEL_TOKEN_NAME);
    return MEMORIES_OK;
}

/* ---- Places ---- */

/* A text of the user's, as it has to stand in the spec. */
static const char *literal(struct spec *spec, const struct worker_places *places, const char *text)
{
    if (!places->has_specifiers || !text || !strchr(text, '%'))
        return text;
    AUTO_FREE char *escaped = specifiers_escape(text);
    return kept(spec, plugin_copy(spec->call, escaped));
}

const char *worker_bundle_path(struct spec *spec, const struct worker_places *places, const char *reference)
{
    return kept(spec, plugin_format(spec->call, "%s%s", places->bundles, reference + strlen(BUNDLE_PREFIX)));
}

const char *worker_key(struct spec *spec, const struct worker_places *places, json_object *model)
{
    return json_get(model, "file") ? MODEL_TOKEN : literal(spec, places, json_get_string(model, "key"));
}

const char *worker_key_path(struct spec *spec, const struct worker_places *places, json_object *model)
{
    if (!json_get(model, "file") && !json_get(model, "key"))
        return NULL;
    return kept(spec, plugin_format(spec->call, "%s%s", places->keys, json_get_string(model, "name")));
}

/* ---- The settings ---- */

/* Adds a copy of the entry to a list of the settings, and returns it. */
static json_object *add_entry(struct spec *spec, const struct worker_places *places, json_object *list,
                              json_object *entry)
{
    const char *text = literal(spec, places, json_object_to_json_string_ext(entry, JSON_C_TO_STRING_PLAIN));
    json_object *copy = text ? json_tokener_parse(text) : NULL;
    if (copy && !json_add(list, copy))
        return copy;
    spec->failed = 1;
    return NULL;
}

/* What decides the vectors of a local model: its file, and a pooling that the user has chosen. */
static const char *digest_of(struct spec *spec, json_object *model)
{
    json_object *arguments = json_get_array(model, "arguments");
    const char *digest = json_get_string(model, "file") + strlen(BUNDLE_PREFIX), *pooling = NULL;
    for (size_t i = 1; i < json_count(arguments); i++)
        if (!strcmp(json_string_at(arguments, i - 1), "--pooling"))
            pooling = json_string_at(arguments, i);
    return pooling ? kept(spec, plugin_format(spec->call, "%s-%s", digest, pooling)) : digest;
}

static void place_model(struct spec *spec, const struct worker_places *places, json_object *model, size_t index)
{
    static const char *const own_keys[] = { "key", "file", "sha256", "program", "package", "image", "arguments" };
    const char *file = json_get_string(model, "file"), *key_path = worker_key_path(spec, places, model);
    spec->failed |= json_set_optional_string(model, "key_file", key_path);
    if (file)
        spec->failed |= json_set_string(model, "url", places->model_urls[index]) |
                        json_set_string(model, "digest", digest_of(spec, model));
    if (file && places->model_addresses)
        SPEC_ADD_WORDS(spec, json_set_new_array(model, "allow_addresses"), places->model_addresses);
    for (size_t i = 0; i < ARRAY_COUNT(own_keys); i++)
        json_object_object_del(model, own_keys[i]);
}

const char *worker_settings(struct spec *spec, const struct worker_places *places)
{
    AUTO_JSON json_object *settings = json_object_new_object();
    json_object *sources = json_set_new_array(settings, "sources"), *models = json_set_new_array(settings, "models");
    for (size_t i = 0; i < json_count(worker_sources(spec)); i++) {
        json_object *source = add_entry(spec, places, sources, json_at(worker_sources(spec), i));
        const char *file = json_get_string(source, "path");
        if (file)
            spec->failed |= json_set_string(source, "path", worker_bundle_path(spec, places, file));
    }
    for (size_t i = 0; i < json_count(worker_models(spec)); i++) {
        json_object *model = add_entry(spec, places, models, json_at(worker_models(spec), i));
        if (model)
            place_model(spec, places, model, i);
    }
    spec->failed |= json_set_optional_ref(settings, "cache_mib", json_get(options_of(spec), "cache_mib"));
    const char *text =
        json_object_to_json_string_ext(settings, JSON_C_TO_STRING_PLAIN | JSON_C_TO_STRING_NOSLASHESCAPE);
    return kept(spec, text ? plugin_format(spec->call, "%s\n", text) : NULL);
}

/* ---- Local models ---- */

const char *worker_model_service(struct spec *spec, json_object *model)
{
    return kept(spec, plugin_format(spec->call, "memories-model-%s", json_get_string(model, "name")));
}

/* Left to itself, llama-server has a web page, takes up to 8 GiB for old prompts, and may download. The user's
 * arguments come last, and so go before these. */
void worker_add_model_arguments(struct spec *spec, const struct worker_places *places, json_object *model,
                                json_object *command)
{
    json_object *arguments = json_get_array(model, "arguments");
    const char *use = json_get_string(model, "use");
    SPEC_ADD_WORDS(spec, command, "--model", worker_bundle_path(spec, places, json_get_string(model, "file")),
                   "--alias", json_get_string(model, "name"), "--api-key-file", worker_key_path(spec, places, model),
                   "--offline", "--no-webui", "--no-slots", "--cache-ram", "0");
    if (use && !strcmp(use, "embeddings"))
        SPEC_ADD_WORDS(spec, command, "--embeddings", "--ctx-size", TEXT_TOKENS, "--batch-size", TEXT_TOKENS,
                       "--ubatch-size", TEXT_TOKENS, "--parallel", "1");
    else
        SPEC_ADD_WORDS(spec, command, "--ctx-size", CHAT_TOKENS);
    if (json_get(json_get_object(spec->request, "without_pooling"), json_get_string(model, "file")))
        SPEC_ADD_WORDS(spec, command, "--pooling", "mean");
    json_each_string(arguments, argument)
        SPEC_ADD_WORDS(spec, command, literal(spec, places, argument));
}
