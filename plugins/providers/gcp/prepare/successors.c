/* successors.c - what Google tells beforehand of a node's next instance, and of a disk that it adopts; see prepare.h */
#include <string.h>

#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/common/cloud/prepare/successors.h"
#include "plugins/providers/gcp/kinds/kinds.h"
#include "plugins/providers/gcp/objects/marks.h"
#include "plugins/providers/gcp/prepare/prepare.h"

#define NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyz0123456789-"

static const char *project_of(const struct preparation *preparation)
{
    return json_get_string(json_get(preparation->earlier, "home"), "project");
}

/* ---- Instances ---- */

static int32_t find_image(struct preparation *preparation, json_object *successor, bool *is_available)
{
    struct question question = { .action = "images.get",
                                 .path = json_get_string(json_get(successor, "inputs"), "image") };
    int32_t code = preparation_find(preparation, &question, 1);
    *is_available = !image_answer_is_withdrawn(&question);
    return code;
}

static int32_t check_creation(struct preparation *preparation, json_object *successor)
{
    gcp_preparing(preparation)->project = project_of(preparation);
    return permissions_check_creation(preparation, json_get(successor, "inputs"));
}

/* ---- Disks ---- */

/* NULL: the text is not the name, path or URL of a disk in the deployment's project. */
static const char *path_of_disk(struct preparation *preparation, json_object *question)
{
    const char *given = json_get_string(question, "disk"), *name = rest_name(given);
    const char *zones = plugin_format(preparation->call, "projects/%s/zones/", project_of(preparation));
    if (!zones || !name || !*name || name[strspn(name, NAME_CHARACTERS)])
        return NULL;
    if (name == given)
        return plugin_format(preparation->call, "%s%s/disks/%s", zones,
                             json_get_string(json_get(question, "inputs"), "zone"), name);

    const char *path = strstr(given, zones), *zone = text_after(path, zones);
    return zone && text_equals(text_after(zone + strspn(zone, NAME_CHARACTERS), "/disks/"), name) ? path : NULL;
}

static const char *find_flaw(struct preparation *preparation, json_object *question, json_object *seen)
{
    json_object *choice = json_get(json_get(preparation->earlier, "nodes"), json_get_string(question, "node"));
    const char *machine_type = json_get_string(choice, "machine_type"),
               *type = rest_name(json_get_string(seen, "type"));
    if (json_get(seen, "sourceImage"))
        return "is a boot disk";
    if (!json_says(seen, "status", "READY"))
        return "is not ready";
    if (machine_type && type && !series_takes_disk(machine_type, type))
        return plugin_format(preparation->call, "is a %s, which a %s can't use", type, machine_type);
    return NULL;
}

static int32_t find_disk(struct preparation *preparation, json_object *question, struct found_disk *disk)
{
    struct question get = { .action = "disks.get", .path = path_of_disk(preparation, question) };
    int32_t code = get.path ? preparation_find(preparation, &get, 1) : MEMORIES_OK;
    if (code || !get.answer)
        return code;

    *disk = (struct found_disk){
        .id = seen_path(get.answer),
        .zone = rest_name(json_get_string(get.answer, "zone")),
        .flaw = find_flaw(preparation, question, get.answer),
        .is_attached = json_count(json_get(get.answer, "users")),
    };
    if (!disk_is_copy(get.answer)) {
        disk->deployment = marks_get(preparation->call, get.answer, MARK_DEPLOYMENT);
        disk->key = marks_get(preparation->call, get.answer, MARK_KEY);
    }
    disk->outputs = json_build(JSON_TEXT("path", disk->id), JSON_REF("home", json_get(preparation->earlier, "home")));
    return MEMORIES_OK;
}

const struct successor_terms gcp_successors = {
    .find_image = find_image,
    .check_creation = check_creation,
    .find_disk = find_disk,
    .disk_hint = "give the name of a disk in the node's project and zone, from the output of: gcloud compute disks "
                 "list",
};
