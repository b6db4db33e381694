/* saved.c - what the duties of one lane remember of one deployment, see saved.h */
#include "agent/visit/saved.h"

#include <pthread.h>
#include <string.h>

#include "agent/base/files.h"
#include "agent/base/log.h"
#include "common/base/cleanup.h"
#include "common/base/entries.h"
#include "common/base/fs.h"
#include "common/base/json.h"

/* For changes of a `text`, and for other threads that read it. */
static pthread_mutex_t text_lock = PTHREAD_MUTEX_INITIALIZER;

static void set_text(struct saved *saved, char *text)
{
    LOCK_SCOPE(&text_lock);
    free(saved->text);
    saved->text = text;
}

static char *path_of(const struct settings *settings, const char *id, const char *lane)
{
    return text_format("%s/deployments/%s/%s.json", settings->directory, id, lane);
}

static json_object *read_document(const struct saved *saved, const char *id)
{
    if (saved->text)
        return json_tokener_parse(saved->text);
    if (access(saved->path, F_OK) != 0)
        return json_object_new_object();
    AUTO_JSON json_object *document = json_object_from_file(saved->path);
    if (json_object_is_type(document, json_type_object))
        return STEAL(document);
    log_line(LOG_WARNING, id, "the agent's state file %s is damaged or can't be read; continuing without it",
             saved->path);
    return json_object_new_object();
}

/* Without the duties that have nothing to remember, so that most deployments need no file. */
static char *text_of(json_object *document)
{
    AUTO_JSON json_object *kept = json_object_new_object();
    json_each_member(document, duty, state)
        if (json_object_is_type(state, json_type_object) && json_object_object_length(state) &&
            json_set(kept, duty, json_ref(state)))
            return NULL;
    return kept ? json_write(kept, JSON_C_TO_STRING_PLAIN) : NULL;
}

bool saved_open(struct saved *saved, const struct settings *settings, const char *id, const char *lane)
{
    if (!saved->path)
        saved->path = path_of(settings, id, lane);
    saved->document = saved->path ? read_document(saved, id) : NULL;
    if (saved->document && !saved->text)
        set_text(saved, text_of(saved->document));
    if (!saved->text)
        saved_close(saved);
    return saved->document != NULL;
}

void saved_write(struct saved *saved, const char *id)
{
    AUTO_FREE char *text = text_of(saved->document);
    if (!text || (!saved->is_unwritten && strcmp(text, saved->text) == 0))
        return;
    set_text(saved, STEAL(text));
    int failed = file_replace(saved->path, saved->text);
    if (failed && !saved->is_unwritten)
        log_line(LOG_WARNING, id, "can't write %s: %s; the agent keeps its state in memory until writing works again",
                 saved->path, strerror(failed));
    saved->is_unwritten = failed != 0;
}

void saved_close(struct saved *saved)
{
    json_object_put(STEAL(saved->document));
}

void saved_clear(struct saved *saved)
{
    free(saved->path);
    free(saved->text);
    *saved = (struct saved){ 0 };
}

json_object *saved_peek(const struct saved *saved, const struct settings *settings, const char *id, const char *lane)
{
    pthread_mutex_lock(&text_lock);
    json_object *document = saved->text ? json_tokener_parse(saved->text) : NULL;
    pthread_mutex_unlock(&text_lock);
    AUTO_FREE char *path = document ? NULL : path_of(settings, id, lane);
    return path ? json_object_from_file(path) : document;
}

json_object *saved_ids(const struct settings *settings)
{
    AUTO_FREE char *path = text_format("%s/deployments", settings->directory);
    AUTO_DIR DIR *directory = path ? opendir(path) : NULL;
    if (!directory)
        return NULL;
    json_object *ids = json_object_new_array();
    for (struct dirent *entry; (entry = readdir(directory));)
        if (entry->d_name[0] != '.')
            json_add_string(ids, entry->d_name);
    return ids;
}

void saved_remove(const struct settings *settings, const char *id)
{
    AUTO_FREE char *path = text_format("%s/deployments/%s", settings->directory, id);
    int failed = path ? fs_remove_tree(path, NULL) : 0;
    if (failed)
        log_line(LOG_WARNING, id, "can't remove %s: %s", path, strerror(failed));
}
