/* settings.c - reads the worker's file of settings, see settings.h */
#include "server/worker/settings/settings.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/service/json/json_reader.h"
#include "common/service/program/text_file.h"

#define NAME_BYTES_MAX 63
#define ENTRIES_MAX 256 /* of each list */
#define DEFAULT_CACHE_MIB 64
#define CACHE_MIB_MAX (1 << 20)
#define DIMENSIONS_MAX 65536
#define NAME_BEGINNINGS "abcdefghijklmnopqrstuvwxyz0123456789"

/* Reads the keys of one object. After a failure further calls do nothing, so it is checked once. */
struct keys {
    json_object *object;
    struct arena *arena;
    struct problem *problem;
    int status;
};

static json_object *take(struct keys *keys, const char *key, json_type type, const char *expected)
{
    json_object *value = keys->status ? NULL : json_object_object_get(keys->object, key);
    if (!value || json_object_is_type(value, type))
        return value;
    keys->status = problem_invalid(keys->problem, key, "expected %s", expected);
    return NULL;
}

static const char *take_text(struct keys *keys, const char *key)
{
    return json_object_get_string(take(keys, key, json_type_string, "a string"));
}

static const char *need_text(struct keys *keys, const char *key)
{
    const char *text = take_text(keys, key);
    if (!keys->status && (!text || !*text))
        keys->status = problem_invalid(keys->problem, key, "this key is missing, or empty");
    return text;
}

static int64_t take_number(struct keys *keys, const char *key, int64_t least, int64_t most, int64_t otherwise)
{
    json_object *value = take(keys, key, json_type_int, "a whole number");
    int64_t number = json_object_get_int64(value);
    if (value && (number < least || number > most))
        keys->status = problem_invalid(keys->problem, key, "expected a whole number from %lld to %lld",
                                       (long long)least, (long long)most);
    return value && !keys->status ? number : otherwise;
}

/* An array with room for `count` items, and for one more. */
static void *take_room(struct keys *keys, size_t count, size_t item_bytes)
{
    void *items = keys->status ? NULL : arena_take(keys->arena, count + 1, item_bytes);
    if (!items && !keys->status)
        keys->status = problem_no_memory(keys->problem);
    return items;
}

static json_object *take_list(struct keys *keys, const char *key, size_t *count)
{
    json_object *list = take(keys, key, json_type_array, "a list");
    *count = list ? json_object_array_length(list) : 0;
    if (*count > ENTRIES_MAX)
        keys->status = problem_invalid(keys->problem, key, "expected at most %d entries", ENTRIES_MAX);
    return list;
}

/* `first`, unless it is NULL, stands before those of the list. */
static const char **take_texts(struct keys *keys, const char *key, const char *first, size_t *count)
{
    size_t length;
    json_object *list = take_list(keys, key, &length);
    const char **texts = take_room(keys, length, sizeof *texts);
    *count = 0;
    if (texts && first)
        texts[(*count)++] = first;
    for (size_t i = 0; i < length && !keys->status; i++) {
        json_object *item = json_object_array_get_idx(list, i);
        if (json_object_is_type(item, json_type_string))
            texts[(*count)++] = json_object_get_string(item);
        else
            keys->status = problem_invalid(keys->problem, key, "expected a list of strings");
    }
    return texts;
}

static const char *take_name(struct keys *keys)
{
    const char *name = need_text(keys, "name");
    if (!keys->status &&
        (!strchr(NAME_BEGINNINGS, *name) || name[strspn(name, NAME_BEGINNINGS "_-")] || strlen(name) > NAME_BYTES_MAX))
        keys->status = problem_invalid(keys->problem, "name",
                                       "expected up to %d lowercase letters, digits, _ and -, with a letter or digit "
                                       "first",
                                       NAME_BYTES_MAX);
    return name;
}

static void take_reach(struct keys *keys, const char *url, struct reach *reach)
{
    reach->prefixes = take_texts(keys, "assets_from", url, &reach->prefix_count);
    reach->addresses = take_texts(keys, "allow_addresses", NULL, &reach->address_count);
    reach->authority = take_text(keys, "authority");
    if (!keys->status)
        keys->status = reach_validate(reach, keys->problem);
}

/* ---- Sources and models ---- */

static int read_source(struct keys *keys, void *entry)
{
    struct source_settings *source = entry;
    *source = (struct source_settings){ .entry = keys->object };
    source->name = take_name(keys);
    if (!keys->status && !strcmp(source->name, "memories"))
        return problem_invalid(keys->problem, "name",
                               "this name is reserved for the collection of notes: choose another name");
    source->kind = need_text(keys, "kind");
    source->title = take_text(keys, "title");
    source->description = take_text(keys, "description");
    source->url = take_text(keys, "url");
    take_reach(keys, source->url, &source->reach);
    return keys->status;
}

static const char *keep_text(struct keys *keys, const char *text, size_t length)
{
    const char *copy = arena_copy(keys->arena, text, length);
    if (!copy)
        keys->status = problem_no_memory(keys->problem);
    return copy;
}

static const char *take_base_url(struct keys *keys)
{
    const char *url = need_text(keys, "url");
    if (keys->status)
        return NULL;
    size_t length = strlen(url);
    while (length && url[length - 1] == '/')
        length--;
    return keep_text(keys, url, length);
}

static const char *take_key(struct keys *keys)
{
    AUTO_FREE char *key = NULL;
    const char *path = take_text(keys, "key_file");
    if (!path)
        return NULL;
    if (!text_file_read_token("can't read the key in", path, &key, keys->problem))
        return keep_text(keys, key, strlen(key));
    keys->status = problem_within(keys->problem, "key_file");
    return NULL;
}

static enum model_use take_use(struct keys *keys)
{
    const char *use = take_text(keys, "use");
    if (use && !strcmp(use, "embeddings"))
        return MODEL_EMBEDDINGS;
    if (use && strcmp(use, "chat"))
        keys->status = problem_invalid(keys->problem, "use", "expected `chat` or `embeddings`");
    return MODEL_CHAT;
}

static int read_model(struct keys *keys, void *entry)
{
    struct model_settings *model = entry;
    *model = (struct model_settings){ .name = take_name(keys) };
    model->use = take_use(keys);
    model->url = take_base_url(keys);
    model->key = take_key(keys);
    const char *upstream = take_text(keys, "model");
    model->upstream = upstream ? upstream : model->name;
    model->digest = take_text(keys, "digest");
    model->dimensions = take_number(keys, "dimensions", 1, DIMENSIONS_MAX, 0);
    take_reach(keys, model->url, &model->reach);
    return keys->status;
}

/* ---- The file ---- */

typedef int entry_reader(struct keys *keys, void *entry);

static int read_entry(json_object *list, size_t index, entry_reader *read, struct keys keys, void *entry)
{
    keys.object = json_object_array_get_idx(list, index);
    if (!json_object_is_type(keys.object, json_type_object))
        return problem_invalid(keys.problem, NULL, "expected an object");
    if (read(&keys, entry))
        return keys.problem->status;
    json_object *name = json_object_object_get(keys.object, "name");
    for (size_t i = 0; i < index; i++)
        if (json_object_equal(name, json_object_object_get(json_object_array_get_idx(list, i), "name")))
            return problem_invalid(keys.problem, "name", "\"%s\" appears twice: give each entry a unique name",
                                   json_object_get_string(name));
    return 0;
}

static void *take_entries(struct keys *keys, const char *key, entry_reader *read, size_t entry_bytes, size_t *count)
{
    size_t length;
    json_object *list = take_list(keys, key, &length);
    char *entries = take_room(keys, length, entry_bytes);
    for (size_t i = 0; i < length && !keys->status; i++)
        if (read_entry(list, i, read, *keys, entries + i * entry_bytes))
            keys->status = problem_within(keys->problem, "%s[%zu]", key, i);
    *count = keys->status ? 0 : length;
    return entries;
}

/* The strict reader goes first, since it tells the line and column of an error. */
static int parse(const char *text, json_object **document, struct problem *problem)
{
    struct json_reader reader = json_reader_of(text, strlen(text));
    json_reader_skip(&reader, NULL);
    if (json_reader_finish(&reader, 0, problem))
        return problem->status;
    *document = json_tokener_parse(text);
    return json_object_is_type(*document, json_type_object) ? 0 : problem_invalid(problem, NULL, "expected an object");
}

int settings_read(const char *path, struct settings *settings, struct problem *problem)
{
    AUTO_FREE char *text = NULL;
    *settings = (struct settings){ 0 };
    if (text_file_read(path, &text, problem) || parse(text, &settings->document, problem))
        return problem->status;
    struct keys keys = { .object = settings->document, .arena = &settings->arena, .problem = problem };
    settings->sources = take_entries(&keys, "sources", read_source, sizeof *settings->sources, &settings->source_count);
    settings->models = take_entries(&keys, "models", read_model, sizeof *settings->models, &settings->model_count);
    settings->cache_bytes = take_number(&keys, "cache_mib", 0, CACHE_MIB_MAX, DEFAULT_CACHE_MIB) << 20;
    return keys.status;
}

void settings_clear(struct settings *settings)
{
    json_object_put(settings->document);
    arena_clear(&settings->arena);
    *settings = (struct settings){ 0 };
}
