/* fake_volumes.c - volumes of the fake engines, see fake_volumes.h */
#include "tests/unit/plugins/topologies/swarmed/fake_volumes.h"

#include <check.h>
#include <stdio.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "tests/unit/support/tar_archive.h"

static bool begins(const char *text, const char *with)
{
    return !strncmp(text, with, strlen(with));
}

void fake_volumes_name(const char *method, const char *path, json_object *body, char *what, size_t room)
{
    *what = '\0';
    if (!strcmp(path, "/volumes/create"))
        snprintf(what, room, "create volume %s", json_get_string(body, "Name"));
    else if (!strcmp(method, "DELETE") && begins(path, "/volumes/"))
        snprintf(what, room, "remove volume %s", path + strlen("/volumes/"));
}

static json_object *copy_of(json_object *object, const char *key)
{
    json_object *value = json_get_object(object, key);
    return value && json_object_object_length(value) ? json_ref(value) : NULL;
}

/* One that is there stays as it is. */
static void create_volume(struct fake_engine *engine, const char *name, json_object *from)
{
    if (json_get(engine->volumes, name))
        return;
    const char *driver = json_get_string(from, "Driver");
    json_object *volume = json_set_new_object(engine->volumes, name);
    ck_assert(!json_set_string(volume, "Name", name) && !json_set_string(volume, "Holds", ""));
    ck_assert(!json_set_string(volume, "Driver", driver ? driver : "local"));
    ck_assert(!json_set(volume, "Options", copy_of(from, "DriverOpts")));
    ck_assert(!json_set(volume, "Labels", copy_of(from, "Labels")));
}

static int serve_volume(struct fake_engine *engine, const char *method, const char *name, json_object **answer)
{
    json_object *volume = json_get(engine->volumes, name);
    if (!volume)
        return 404;
    if (!strcmp(method, "GET")) {
        *answer = json_ref(volume);
        return 200;
    }
    if (engine->container) {
        json_object_object_foreach(engine->container, path, mounted) {
            (void)path;
            if (!strcmp(json_object_get_string(mounted), name))
                return 409;
        }
    }
    json_object_object_del(engine->volumes, name);
    return 204;
}

static int create_container(struct fake_engine *engine, json_object *body)
{
    json_object *mounts = json_get_array(json_get_object(body, "HostConfig"), "Mounts");
    if (!engine->has_image)
        return 404;
    if (engine->container)
        return 409;
    engine->container = json_object_new_object();
    if (json_get(body, "WorkingDir"))
        ck_assert(!json_set_string(engine->container, json_get_string(body, "WorkingDir"), ""));
    for (size_t i = 0; i < json_count(mounts); i++) {
        const char *volume = json_get_string(json_at(mounts, i), "Source");
        if (!strcmp(json_get_string(json_at(mounts, i), "Type"), "volume"))
            create_volume(engine, volume, NULL);
        ck_assert(!json_set_string(engine->container, json_get_string(json_at(mounts, i), "Target"), volume));
    }
    return 201;
}

/* Into the volume whose path in the container begins the first name. */
static int extract(struct fake_engine *engine, const struct memories_http_request *request)
{
    char block[TAR_BLOCK_BYTES], rest[TAR_BLOCK_BYTES], path[102];
    ck_assert_int_eq(request->next_body(request->user_data, block, sizeof block), sizeof block);
    while (request->next_body(request->user_data, rest, sizeof rest) > 0)
        continue;
    snprintf(path, sizeof path, "/%.100s", block);
    const char *volume = json_get_string(engine->container, path);
    ck_assert_msg(volume, "nothing is mounted at %s", path);
    ck_assert(!json_set_string(json_get(engine->volumes, volume), "Holds", path + 1));
    return 200;
}

/* A directory for each path, with an empty file "of SOURCE" in it if something is mounted there. */
static int send_archive(struct fake_engine *engine, const struct memories_http_request *request)
{
    archive_clear();
    json_object_object_foreach(engine->container, path, mounted) {
        char name[100];
        const char *source = json_object_get_string(mounted);
        snprintf(name, sizeof name, "%s/of %s", path + 1, source + (*source == '/'));
        archive_add(path + 1, TAR_DIRECTORY, "", "", 0);
        if (*source)
            archive_add(name, TAR_FILE, "", "", 0);
    }
    archive_end();
    ck_assert_int_eq(request->on_body(request->user_data, archive.bytes, archive.length), 0);
    return 200;
}

int fake_volumes_serve(struct fake_engine *engine, const struct memories_http_request *request, const char *path,
                       json_object *body, json_object **answer)
{
    bool removes = !strcmp(request->method, "DELETE");
    if (!strcmp(path, "/volumes/create")) {
        create_volume(engine, json_get_string(body, "Name"), body);
        return 201;
    }
    if (begins(path, "/volumes/"))
        return serve_volume(engine, request->method, path + strlen("/volumes/"), answer);
    if (begins(path, "/containers/create?"))
        return create_container(engine, body);
    if (begins(path, "/containers/memories-volumes/archive?"))
        return !engine->container ? 404 : request->on_body ? send_archive(engine, request) : extract(engine, request);
    if (removes && begins(path, "/containers/memories-volumes?")) {
        bool was_there = engine->container;
        json_object_put(engine->container);
        engine->container = NULL;
        return was_there ? 204 : 404;
    }
    bool creates_image = begins(path, "/images/create?fromSrc=");
    if (!creates_image && !(removes && begins(path, "/images/memories-volumes:1?")))
        return 0;
    bool had_image = engine->has_image;
    engine->has_image = creates_image;
    return creates_image || had_image ? 200 : 404;
}
