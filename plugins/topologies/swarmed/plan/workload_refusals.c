/* workload_refusals.c - the keys of a workload that a swarm can't honour, see workload.h */
#include "plugins/topologies/swarmed/plan/workload.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"

#define DNS_LABEL_CHARACTERS "abcdefghijklmnopqrstuvwxyz0123456789-"

struct refusal {
    const char *key, *reason, *hint;
};

static const struct refusal of_workload[] = {
    { "database", "a swarm does not run a database for its workload",
      "deploy a database with topology: postgres, and replace this key with uses: [db] next to workload. To move the "
      "data of a standalone deployment named shop to that database, make the same change in its file and run: "
      "memories update shop FILE. A swarm with another name can then reach the data with uses: "
      "[{name: db, database: shop}]" },
    { "database_url",
      "the key `database_url` has no effect on a swarm, which reaches a database listed in `uses` "
      "only by TCP",
      "remove the key" },
    { "cache", "a swarm does not run a cache for its workload",
      "add the service cache: {image: \"redis:7\", volumes: [\"cache:/data\"]}, and the variable "
      "REDIS_URL: redis://cache:6379" },
    { "commands", "the programs of a swarm run in containers, so commands that run on the node would not affect them",
      "move the commands to the Dockerfile, to `build.command` or to `workload.release`" },
    { "backup",
      "a swarm does not support commands that run before or after a backup; instead, it stops the "
      "services that have volumes during the backup",
      "remove the key `backup`, or write a dump of your data with a scheduled job" },
};

static const struct refusal of_program[] = {
    { "user", "the programs of a swarm run as their image's user, not under an account of the node",
      "remove the key `user`; to set the user, use `image_user`, which overrides the image's USER" },
    { "start_delay_ms", "Docker starts a task immediately, and does not support a delay before the start",
      "remove the key `start_delay_ms`, or add the delay to the program itself" },
    { "depends_on", "Docker starts the services of a swarm in no particular order",
      "remove the key `depends_on`, and make the program retry its connections" },
};

static int32_t refuse_any(struct spec *spec, json_object *holder, const struct refusal *refusals, size_t count)
{
    array_each(refusals, count, refusal)
        if (json_get(holder, refusal->key))
            return plugin_fail(spec->call, MEMORIES_INVALID, workload_key(spec, holder, refusal->key), refusal->hint,
                               "%s", refusal->reason);
    return MEMORIES_OK;
}

static int32_t refuse_shared_keys(struct spec *spec, json_object *holder)
{
    if (json_get(holder, "restart") && !json_says(holder, "restart", "always"))
        return plugin_fail(
            spec->call, MEMORIES_INVALID, workload_key(spec, holder, "restart"),
            "remove the key `restart`; put a command that should run only once under `release` or `jobs`",
            "a swarm always restarts a program that has exited");
    return refuse_any(spec, holder, of_program, ARRAY_COUNT(of_program));
}

int32_t refuse_workload_keys(struct spec *spec, json_object *asked)
{
    int32_t code =
        FIRST_FAILURE(refuse_any(spec, asked, of_workload, ARRAY_COUNT(of_workload)), refuse_shared_keys(spec, asked));
    if (code)
        return code;

    if (!json_get_bool(json_get(spec->config, "update"), "overlap", true))
        return plugin_fail(spec->call, MEMORIES_INVALID, "config.update.overlap", "remove the key",
                           "update.overlap can't be turned off on a swarm: tasks are replaced one at a time, so two "
                           "versions run at once during every update");

    bool is_recipe = json_get(asked, "directory") && !images_has_own(asked);
    if (json_count(json_get(asked, "packages")) && !is_recipe)
        return plugin_fail(spec->call, MEMORIES_INVALID, "config.workload.packages",
                           "install the packages in the image",
                           "the programs run in containers, which can't use the packages of their node");
    if (json_count(json_get(asked, "keep")) && !is_recipe && !build_dockerfile(asked))
        return plugin_fail(spec->call, MEMORIES_INVALID, "config.workload.keep",
                           "list each path under `volumes` instead of under workload.keep, as in volumes: "
                           "[\"uploads:/app/uploads\"]",
                           "a swarm supports workload.keep only for an image that is built during the deployment");
    return MEMORIES_OK;
}

int32_t refuse_program_keys(const struct workload *workload, json_object *program)
{
    struct spec *spec = workload->spec;
    const char *name = program_name(program);
    if (name[strspn(name, DNS_LABEL_CHARACTERS)] || name[strlen(name) - 1] == '-')
        return plugin_fail(spec->call, MEMORIES_INVALID, "config.workload.services",
                           "use only lower-case letters, digits and hyphens, with no hyphen at the start or the end",
                           "\"%s\" is not a valid DNS label, so it can't be the name of a swarm service", name);
    if (text_begins_with(name, "memories-"))
        return plugin_fail(spec->call, MEMORIES_INVALID, "config.workload.services", "give the service another name",
                           "\"%s\" begins with memories-, which is reserved for the swarm's built-in services", name);
    if (json_find(json_get(spec->config, "services"), "name", name))
        return plugin_fail(spec->call, MEMORIES_INVALID, "config.workload.services", "rename one of the two services",
                           "config.services already has a service \"%s\"", name);

    if (!workload->image && !json_get(program, CONTAINER))
        return plugin_fail(spec->call, MEMORIES_INVALID, workload_key(spec, program, "command"),
                           "set `workload.directory`, or give the service an `image`",
                           "a swarm runs each program from an image, but service %s has no image and no directory to "
                           "build one from",
                           name);
    return refuse_shared_keys(spec, program);
}
