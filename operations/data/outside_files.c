/* outside_files.c - finds the links and mounts that lead out of a data directory, see outside_files.h */
#include "operations/data/outside_files.h"

#include <string.h>

#include "core/base/json.h"
#include "operations/data/data_check.h"
#include "operations/data/data_script.h"
#include "operations/data/inventory.h"

#define NAMED_MAX 5
#define STATUS_SEARCH_S 2 /* only a backup needs a complete search */
#define BACKUP_SEARCH_S 120
#define LOGIN_S 10
#define ADVICE                                                                                            \
    "move the files into the data directory, or accept that backups omit them by listing these paths in " \
    "%d/.memories-omitted"
#define UNSEARCHED "=unsearched\n"

extern const char script_outside[];

static int add_entry(json_object *status, const char *node, const char *message, bool is_unchecked)
{
    return json_add_object(json_ensure_array(status, INVENTORY_EXCLUDED), JSON_TEXT("name", "linked or mounted files"),
                           JSON_TEXT("node", node), JSON_TEXT("message", message),
                           JSON_BOOL("unchecked", is_unchecked));
}

static char *format_script(int search_s, bool skips_mounts)
{
    return text_format("search_s=%d skips_mounts=%d\n%s", search_s, skips_mounts, script_outside);
}

/* An archive includes mounted directories. */
char *outside_files_script(const struct session *session)
{
    return format_script(STATUS_SEARCH_S, json_get(record_spec(session->record), "archive"));
}

/* The script makes two searches. */
static char *run_script(struct session *session, json_object *resources, const char *node, const char *script,
                        int search_s)
{
    return data_script_run(session, resources, node, DATA_AS_NODE_SEES, script, (2 * search_s + LOGIN_S) * 1000);
}

int outside_files_note(json_object *status, const char *node, const char *output)
{
    AUTO_JSON json_object *found = data_script_lines(output, "=outside ");
    if (!found)
        return MEMORIES_NO_MEMORY;
    if (!json_count(found))
        return 0;

    const char *more = json_count(found) > NAMED_MAX ? ", and possibly others" : "";
    AUTO_FREE char *names = json_join(found, NULL, ", ", json_count(found));
    AUTO_FREE char *message = names ? text_format("%s%s; %s", names, more, ADVICE) : NULL;
    return message ? add_entry(status, node, message, false) : MEMORIES_NO_MEMORY;
}

int outside_files_glance(struct session *session, json_object *resources, const char *node, json_object *status)
{
    AUTO_FREE char *script = outside_files_script(session);
    if (!script)
        return MEMORIES_NO_MEMORY;

    AUTO_FREE char *output = run_script(session, resources, node, script, STATUS_SEARCH_S);
    return outside_files_note(status, node, output);
}

int outside_files_search(struct session *session, json_object *resources, json_object *status)
{
    json_object *copy = json_at(json_get(json_get(json_get(status, "data"), MARKER_SET), "copies"), 0);
    bool are_files = json_get_bool(session->topology->description, "data_are_files", false);
    if (!are_files || !json_object_object_get_ex(copy, "lineage", NULL))
        return 0;

    const char *node = json_get_string(copy, "node");
    AUTO_FREE char *script = format_script(BACKUP_SEARCH_S, false);
    if (!script)
        return MEMORIES_NO_MEMORY;

    AUTO_FREE char *output = run_script(session, resources, node, script, BACKUP_SEARCH_S);
    bool is_finished = output && !strstr(output, UNSEARCHED);
    if (!is_finished &&
        add_entry(status, node, "the search for linked or mounted files in the data directory did not finish", true))
        return MEMORIES_NO_MEMORY;
    return outside_files_note(status, node, output);
}
