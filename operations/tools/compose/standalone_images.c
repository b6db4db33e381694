/* standalone_images.c - the images of a standalone's services, and the one that its node builds, see standalone.h */
#include <string.h>
#include <sys/stat.h>

#include "operations/tools/compose/standalone.h"

#define STAGE_LENGTH_MAX 100
#define BUILD_IT_YOURSELF                                                                                            \
    "build the image; then push it and set `image` to its name, or `docker save` it and set `image_archive` to the " \
    "file"

/* ---- Reading ---- */

static const char *build_key(const struct import_service *service)
{
    return import_format(service->import, "%s.build", service->key);
}

static const char *without_leading_dots(const char *path)
{
    while (text_after(path, "./"))
        path += 1 + strspn(path + 1, "/");
    return path;
}

/* One spelling for each directory, so that equal builds are recognised. */
static const char *directory_of(struct import *import, const char *context)
{
    const char *path = without_leading_dots(import_path(import, strcmp(context, ".") ? context : "./"));
    size_t length = strlen(path);
    while (length > 1 && path[length - 1] == '/')
        length--;
    return length ? import_format(import, "%.*s", (int)length, path) : ".";
}

/* Why a node can't build it, or NULL. */
static const char *find_obstacle(struct import *import, json_object *from, const char *context, const char *dockerfile)
{
    if (strstr(context, "://") || text_after(context, "git@"))
        return "the build context is not a directory on this machine";
    if (json_get(from, "dockerfile_inline"))
        return "the Dockerfile is given inline (`dockerfile_inline`), not as a file";
    if (*dockerfile == '/' || strstr(dockerfile, "..") || strchr(dockerfile, '%'))
        return "the Dockerfile's path is not a plain relative path within the build context";

    const char *stage = json_get_string(from, "target");
    if (stage && (!compose_is_word(stage, "._-") || strlen(stage) > STAGE_LENGTH_MAX))
        return "the build target is not the name of a stage";

    const char *path = import_format(import, "%s/%s", directory_of(import, context), dockerfile);
    struct stat status;
    if (stat(import_locate(import, path), &status) != 0 || !S_ISREG(status.st_mode))
        return import_format(import, "there is no file %s", path);
    return NULL;
}

/* A build's variables are not kept secret. */
static void read_arguments(struct import_service *service, json_object *from, json_object *build)
{
    struct import *import = service->import;
    json_object *arguments = import_keep(import, json_object_new_object());
    if (!arguments)
        return;

    environment_normalize(import, from, "args");
    environment_take(import, from, build_key(service), "args", arguments);
    json_each_member(arguments, name, value) {
        const char *text = json_object_get_string(value);
        if (passwords_are_in(import, name, text))
            import_note(import, import_format(import, "%s.args.%s", build_key(service), name),
                        "add the value under build.secrets, and read it with RUN --mount=type=secret",
                        "not imported: the value looks like a password, and build variables are not kept secret");
        else
            import_check(import, json_set_string(json_ensure_object(build, "environment"), name,
                                                 standalone_escape(import, text)));
    }
}

/* from: a context, or a mapping. */
static void read_build(struct import_service *service, json_object *from)
{
    struct import *import = service->import;
    const char *context = compose_text(from) ?: import_take_text(import, from, "context");
    if (!context)
        context = ".";
    const char *dockerfile = without_leading_dots(import_take_text(import, from, "dockerfile") ?: "Dockerfile");

    const char *obstacle = find_obstacle(import, from, context, dockerfile);
    if (obstacle) {
        import_note(import, build_key(service), BUILD_IT_YOURSELF, "not imported: %s", obstacle);
        return;
    }

    json_object *build = json_set_new_object(service->to, "build");
    import_check(import, json_fill(build, JSON_TEXT("directory", directory_of(import, context)),
                                   JSON_TEXT("dockerfile", dockerfile),
                                   JSON_OPTIONAL_TEXT("target", import_take_text(import, from, "target"))));
    read_arguments(service, from, build);
    leftovers_note(import, from, build_key(service));
}

void standalone_read_image(struct import_service *service)
{
    struct import *import = service->import;
    const char *image = container_take_image(service);
    json_object *build = import_take(import, service->from, "build");
    if (image && compose_is_word(image, "._:/@-"))
        import_check(import, json_set_string(service->to, "image", image));
    else if (!build)
        container_note_no_image(service);

    if (build)
        read_build(service, build);
}

/* ---- The workload's image ---- */

/* A service without a build may name the image that another one builds. */
bool standalone_have_same_image(const struct import_service *one, const struct import_service *other)
{
    json_object *build = json_get(one->to, "build"), *other_build = json_get(other->to, "build");
    if (build && other_build)
        return json_equal(build, other_build);

    const char *image = json_get_string(one->to, "image");
    return image && json_says(other->to, "image", image);
}

static void write_build(struct import_workload *workload, const struct import_service *service)
{
    static const char *const of_workload[] = { "directory", NULL };
    static const char *const of_build[] = { "dockerfile", "target", "environment", NULL };
    struct import *import = workload->import;
    json_object *build = json_get(service->to, "build");
    import_check(import, json_take_members(workload->to, build, of_workload) ||
                             json_take_members(json_set_new_object(workload->to, "build"), build, of_build));
}

/* builder: the service whose build is the workload's, or NULL. */
static void settle_image(struct import_service *service, const struct import_service *builder)
{
    struct import *import = service->import;
    if (builder && standalone_have_same_image(service, builder)) {
        import_take(import, service->to, "image");
        return;
    }

    if (builder && json_get(service->to, "build"))
        import_note(import, build_key(service), BUILD_IT_YOURSELF,
                    "not imported: the node can build only one image, and already builds the image of %s",
                    builder->key);
    if (!json_get(service->to, "image"))
        container_set_placeholder(service);
}

void standalone_settle_images(struct import_workload *workload)
{
    struct import_service *builder = NULL;
    for (size_t i = 0; !builder && i < workload->count; i++)
        if (json_get(workload->services[i].to, "build"))
            builder = &workload->services[i];

    for (size_t i = 0; i < workload->count; i++)
        if (&workload->services[i] != builder)
            settle_image(&workload->services[i], builder);

    if (builder) {
        write_build(workload, builder);
        import_take(workload->import, builder->to, "image");
    }
}
