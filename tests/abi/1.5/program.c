/* program.c - a program as it was written for memories with plugin ABI 1.5: that of 1.0, which goes on with what came
 * with 1.5; it is compiled against that release's headers and never changes */
#define main main_1_0
#include "../1.0/program.c"
#undef main

#include <libgen.h>
#include <memories/actions.h>
#include <memories/init.h>

/* Frees a document, and prints it unless it has this part. */
static int has(char *document, const char *part)
{
    int found = document && strstr(document, part);
    if (document && !found)
        puts(document);
    memories_free(document);
    return found;
}

/* Whether a call has failed with this code. If so, its error is cleared. */
static int is_refused(const void *result, int code, memories_error **error)
{
    if (result || memories_error_code(*error) != code)
        return 0;
    memories_error_free(*error);
    *error = NULL;
    return 1;
}

static int write_file(const char *path, const char *text)
{
    FILE *file = fopen(path, "w");
    if (!file)
        return 0;
    fputs(text, file);
    return fclose(file) == 0;
}

/* Makes the directory a static site first, whose Dockerfile is not to be used. */
static int can_init(memories_context *context, const char *directory, memories_error **error)
{
    struct memories_init_options options = MEMORIES_INIT_OPTIONS_INIT;
    char page[4096], dockerfile[4096];
    snprintf(page, sizeof page, "%s/index.html", directory);
    snprintf(dockerfile, sizeof dockerfile, "%s/Dockerfile", directory);
    options.name = "site";
    options.use = "language";
    return write_file(page, "") && write_file(dockerfile, "FROM nginx\nEXPOSE 80\n") &&
           has(memories_init(context, directory, &options, error), "\"decisions\"");
}

static int can_import(memories_context *context, const char *directory, memories_error **error)
{
    char path[4096];
    snprintf(path, sizeof path, "%s/compose.yaml", directory);
    return write_file(path, "services: {web: {image: nginx, ports: ['8080:80']}}\n") &&
           has(memories_import_as(context, path, "standalone", error), "standalone");
}

static int can_parse_secrets(memories_context *context, const char *path, memories_error **error)
{
    static const char text[] = "PASSWORD=frozen\n";
    memories_config *config = memories_config_load(context, path, error);
    int failed = !config || memories_config_parse_secrets(config, text, strlen(text), "secrets.env", error);
    memories_config_free(config);
    return !failed;
}

/* The deployment has no gateway for a maintenance page. */
static int can_manage(memories_context *context, const char *id, memories_error **error)
{
    return has(memories_action(context, id, "count", "{}", 0, error), "3000000 streamed, 0 returned, exit 0") &&
           has(memories_drift(context, id, error), "[") &&
           !memories_remark_about(context, id, "frozen", MEMORIES_REMARK_RESTORE_TEST, "old.backup", "passed", error) &&
           is_refused(memories_maintenance_on(context, id, "back soon", NULL, error), MEMORIES_UNSUPPORTED, error);
}

int main(int argc, char **argv)
{
    memories_error *error = NULL;
    if (main_1_0(argc, argv))
        return 1;

    memories_context *context = memories_context_new(NULL, &error);
    memories_config *config = context ? memories_config_load(context, argv[1], &error) : NULL;
    if (!config || memories_config_set_name(config, "counted", &error) || !can_parse_secrets(context, argv[1], &error))
        return fail(error);

    const char *directory = dirname(argv[1]);
    if (!can_init(context, directory, &error) || !can_import(context, directory, &error))
        return fail(error);

    memories_deployment *deployed = memories_deploy(context, config, 0, &error);
    if (!deployed || !can_manage(context, "counted", &error))
        return fail(error);
    memories_deployment *updated = memories_update(context, "counted", config, MEMORIES_ALLOW_DOWNGRADE, &error);
    memories_deployment *deleted = updated ? memories_delete(context, "counted", 0, &error) : NULL;
    if (!deleted)
        return fail(error);

    puts("well");
    memories_deployment_free(deleted);
    memories_deployment_free(updated);
    memories_deployment_free(deployed);
    memories_config_free(config);
    memories_context_free(context);
    return 0;
}
