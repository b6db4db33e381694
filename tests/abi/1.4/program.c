/* program.c - a program as it was written for memories with plugin ABI 1.4: that of 1.0, which goes on with what came
 * with 1.4; it is compiled against that release's headers and never changes */
#define main main_1_0
#include "../1.0/program.c"
#undef main

#include <libgen.h>
#include <memories/actions.h>
#include <memories/backups.h>
#include <memories/init.h>
#include <memories/run.h>

/* Frees a document, and prints it unless it has this part. */
static int has(char *document, const char *part)
{
    int found = document && strstr(document, part);
    if (document && !found)
        puts(document);
    memories_free(document);
    return found;
}

struct output {
    char text[100];
    size_t length;
};

static int collect(int stream, const char *bytes, size_t count, void *user_data)
{
    struct output *output = user_data;
    if (stream != 1 || count >= sizeof output->text - output->length)
        return 1;
    memcpy(output->text + output->length, bytes, count);
    output->length += count;
    return 0;
}

static int can_exec(memories_context *context, const char *id, memories_error **error)
{
    static const char *const words[] = { "true", NULL };
    struct memories_exec_options options = MEMORIES_EXEC_OPTIONS_INIT;
    struct memories_streams streams = MEMORIES_STREAMS_INIT;
    struct output output = { "", 0 };
    options.command = words;
    streams.on_output = collect;
    streams.user_data = &output;
    return memories_exec(context, id, &options, &streams, error) == 0 && !strcmp(output.text, "entered by 1.2\n");
}

/* Makes the directory a static site first. */
static int can_init(memories_context *context, const char *directory, memories_error **error)
{
    struct memories_init_options options = MEMORIES_INIT_OPTIONS_INIT;
    char path[4096];
    snprintf(path, sizeof path, "%s/index.html", directory);
    FILE *page = fopen(path, "w");
    options.name = "site";
    return page && fclose(page) == 0 && has(memories_init(context, directory, &options, error), "memories.yaml");
}

int main(int argc, char **argv)
{
    const struct memories_archive_options archive = MEMORIES_ARCHIVE_OPTIONS_INIT;
    memories_error *error = NULL;
    if (main_1_0(argc, argv))
        return 1;
    memories_context *context = memories_context_new(NULL, &error);
    memories_config *config = context ? memories_config_load(context, argv[1], &error) : NULL;
    if (!config || memories_config_set_name(config, "probed", &error))
        return fail(error);
    memories_deployment *deployed = memories_deploy(context, config, 0, &error);
    if (!deployed || !can_exec(context, "probed", &error) || !can_init(context, dirname(argv[1]), &error) ||
        !has(memories_action(context, "probed", "probe", "{}", 0, &error), "the tunnel of 1.4 is closed") ||
        !has(memories_backups_describe(context, "frozen://shelf", &archive, &error), "frozen://shelf/of-1.3.backup"))
        return fail(error);
    memories_deployment *deleted = memories_delete(context, "probed", 0, &error);
    if (!deleted)
        return fail(error);
    puts("well");
    memories_deployment_free(deleted);
    memories_deployment_free(deployed);
    memories_config_free(config);
    memories_context_free(context);
    return 0;
}
