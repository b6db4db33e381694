/* schema_bundles.c - finds the values that name files of this machine: the formats "bundle" and "file-bundle" */
#include <stdlib.h>

#include "common/base/cleanup.h"
#include "core/base/json.h"
#include "core/validator/schema.h"
#include "core/validator/schema_checker.h"

void checker_note_bundle(struct checker *checker, const struct format *format, json_object *value)
{
    if (!checker->bundles || !format || format->names == NAMES_NOTHING)
        return;
    AUTO_FREE char *path = checker_path(checker);
    AUTO_JSON json_object *place = json_object_new_object();
    checker->no_memory |= !path || json_set_string(place, "path", path) || json_set(place, "value", json_ref(value)) ||
                          json_set_bool(place, "is_file", format->names == NAMES_FILE) ||
                          json_add(checker->bundles, STEAL(place));
}

/* Several schemas may apply to one value. Then it counts once, and has to be a file if one of them says so. */
static json_object *merge(json_object *places)
{
    AUTO_JSON json_object *merged = json_object_new_array();
    AUTO_JSON json_object *seen = json_object_new_object();
    int failed = !merged;
    json_each_while(places, place, !failed) {
        const char *path = json_get_string(place, "path");
        if (!json_get(seen, path))
            failed = json_set(seen, path, json_ref(place)) || json_add(merged, json_ref(place));
        else if (json_get_bool(place, "is_file", false))
            failed = json_set_bool(json_get(seen, path), "is_file", true);
    }
    return failed ? NULL : STEAL(merged);
}

json_object *schema_bundles(const struct schema *schema, json_object *value, const char *root)
{
    AUTO_JSON json_object *places = json_object_new_array();
    AUTO_FREE struct problem_list *problems = calloc(1, sizeof *problems);
    if (!places || !problems)
        return NULL;
    struct checker checker = { .problems = problems, .fits = true, .bundles = places };
    buffer_add(&checker.path, root);
    schema_apply(&checker, schema->root, value);
    bool is_whole = !checker.no_memory && !checker.path.failed && !problems->failed;
    problem_clear(problems);
    buffer_clear(&checker.path);
    return is_whole ? merge(places) : NULL;
}
