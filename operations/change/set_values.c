/* set_values.c - the values that --set has given, see set_values.h */
#include "operations/change/set_values.h"

#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/bootstrap/notes.h"
#include "operations/record/pending.h"
#include "operations/record/record.h"

/* The record is read often, so the oldest entries go. */
#define ENTRIES_MAX 200

struct fingerprint {
    char text[STORE_FINGERPRINT_BYTES]; /* "": there is no value */
};

void set_values_clear(struct set_values *values)
{
    json_object_put(values->entries);
    json_object_put(values->notes);
}

static int take_fingerprint(const struct session *session, json_object *config, const char *path,
                            struct fingerprint *print, memories_error **error)
{
    json_object *value = key_path_find(config, path);
    *print = (struct fingerprint){ 0 };
    if (!value)
        return 0;

    AUTO_FREE char *text = json_text(value);
    return text ? store_fingerprint(session->store, session->id, text, print->text, error) : error_no_memory(error);
}

static int note_value(const struct session *session, json_object *wanted, const char *path, json_object *entries,
                      memories_error **error)
{
    struct fingerprint print;
    int failed = take_fingerprint(session, wanted, path, &print, error);
    json_object_object_del(entries, path);
    if (failed || !*print.text)
        return failed;
    return json_set_string(entries, path, print.text) ? error_no_memory(error) : 0;
}

static bool is_set_again(const memories_config *config, const char *path)
{
    json_each_string(config->set_paths, again)
        if (key_path_leads_to(again, path))
            return true;
    return false;
}

/* No value is shown, since each may be secret. */
static int warn_of_drop(json_object *notes, const char *path, bool is_replaced)
{
    AUTO_FREE char *text =
        text_format("this update %s the value of %s that was given with --set; to keep that value, write it into the "
                    "configuration file",
                    is_replaced ? "replaces" : "drops", path);
    return notes_warn(notes, NULL, text);
}

static int follow_entry(const struct session *session, const memories_config *config, json_object *wanted,
                        const char *path, const char *given, struct set_values *values, memories_error **error)
{
    struct fingerprint before, after;
    int failed = FIRST_FAILURE(take_fingerprint(session, record_config(session->record), path, &before, error),
                               take_fingerprint(session, wanted, path, &after, error));
    if (failed)
        return failed;

    bool is_in_force = text_equals(before.text, given);
    bool has_file = !config->assignments;
    if (has_file && text_equals(after.text, given)) /* the file has adopted the value */
        return 0;
    if (!has_file && is_in_force) /* a part of the value may be set now */
        return note_value(session, wanted, path, values->entries, error);

    if (is_in_force && !is_set_again(config, path) && warn_of_drop(values->notes, path, *after.text))
        return error_no_memory(error);
    return json_set_string(values->entries, path, given) ? error_no_memory(error) : 0;
}

int set_values_follow(const struct session *session, const memories_config *config, json_object *wanted,
                      struct set_values *values, memories_error **error)
{
    *values = (struct set_values){ json_object_new_object(), json_object_new_array() };
    if (!values->entries || !values->notes)
        return error_no_memory(error);

    json_each_member(pending_get(session->record, PENDING_SET_VALUES), path, given)
        if (follow_entry(session, config, wanted, path, json_object_get_string(given), values, error))
            return MEMORIES_FAILED;
    json_each_string(config->set_paths, new_path)
        if (note_value(session, wanted, new_path, values->entries, error))
            return MEMORIES_FAILED;

    while (json_object_object_length(values->entries) > ENTRIES_MAX)
        json_object_object_del(values->entries, lh_entry_k(json_first_entry(values->entries)));
    return 0;
}

int set_values_put(const struct set_values *values, json_object *changes, json_object *record)
{
    if (!values)
        return 0;

    json_object *entries = json_first_entry(values->entries) ? json_ref(values->entries) : NULL;
    if (!entries && !pending_get(record, PENDING_SET_VALUES))
        return 0;
    return pending_put(changes, record, PENDING_SET_VALUES, entries);
}
