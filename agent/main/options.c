/* options.c - the agent's command line, see options.h */
#include "agent/main/options.h"

#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <memories/version.h>

#include "agent/notices/notice.h"
#include "agent/systemd/install.h"
#include "agent/web/web.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/product/commit.h"
#include "common/service/program/text_file.h"

static const char usage[] = "Usage: memories agent [OPTION...]\nMonitors, heals and backs up the deployments of a "
                            "state directory: see memories-agent(1).\n";

/* A unit has another working directory. The end of an option's name tells whether its value is a path. */
static bool add_option(json_object *words, const char *name, const char *value)
{
    bool is_file = fnmatch("*-file", name, 0) == 0, is_list = fnmatch("*-path", name, 0) == 0;
    AUTO_FREE char *portable = is_file ? path_absolute(value) : is_list ? path_list_absolute(value) : strdup(value);
    AUTO_FREE char *word = portable ? text_format("--%s=%s", name, portable) : NULL;
    return word && !json_add_string(words, word);
}

/* All options of the agent that have a value are texts. */
static bool list_for_unit(struct options *options, const struct command_line *line)
{
    options->for_unit = json_object_new_array();
    for (const struct option_rule *rule = line->rules; rule < line->rules + line->rule_count; rule++) {
        bool has_text = rule->text && *rule->text && rule->text != &options->state_dir;
        if (has_text && !add_option(options->for_unit, rule->name, *rule->text))
            return false;
        for (size_t i = 0; rule->values && i < rule->values->count; i++)
            if (!add_option(options->for_unit, rule->name, rule->values->items[i]))
                return false;
    }
    return true;
}

void options_clear(struct options *options)
{
    json_object_put(options->for_unit);
    free(options->webhook);
    free(options->heartbeat);
}

static void read_listen(struct options *options)
{
    const char *wrong = options->listen ? web_read_address(options->listen, &options->address) : NULL;
    if (wrong)
        wrong_usage("--listen %s: %s", options->listen, wrong);
    if (options->link && (options->listen || options->installs || options->uninstalls))
        wrong_usage("--link prints the URL of a running agent's status page, and can't be combined with "
                    "--listen, --install or --uninstall");
}

static void check_mail_addresses(const struct option_values *addresses)
{
    for (size_t i = 0; i < addresses->count; i++)
        if (!mime_is_address(addresses->items[i]))
            wrong_usage("--mail %s: expected one address, such as operator@example.com or root", addresses->items[i]);
}

static bool is_url(const char *text, const char *scheme)
{
    return text_begins_with(text, scheme) && text[strlen(scheme)];
}

/* The URL in the file of an option such as "--webhook-file", which the caller frees. NULL if `path` is. */
static char *read_url(const char *option, const char *path)
{
    if (path && (is_url(path, "https://") || is_url(path, "http://")))
        wrong_usage("%s requires the name of a file that contains the URL, not the URL itself, because other "
                    "users can read a command line",
                    option);
    char *url = NULL;
    struct problem problem;
    int failed = path ? text_file_read_token(option, path, &url, &problem) : 0;
    if (!path || (!failed && (is_url(url, "https://") || is_url(url, "http://"))))
        return url;
    free(url);
    if (failed)
        wrong_usage("%s", problem.message);
    wrong_usage("%s %s: expected a URL that begins with https:// or http://", option, path);
}

void options_read(struct options *options, int count, char **arguments)
{
    *options = (struct options){ 0 };
    const struct option_rule rules[] = {
        { "install", .flag = &options->installs },
        { "uninstall", .flag = &options->uninstalls },
        { "state-dir", .text = &options->state_dir },
        { "plugin-path", .text = &options->plugin_path },
        { "mail", .values = &options->mail },
        { "webhook-file", .text = &options->webhook_file },
        { "listen", .text = &options->listen },
        { "link", .flag = &options->link },
        { "heartbeat-file", .text = &options->heartbeat_file },
    };
    const struct command_line line = {
        "memories-agent", usage, rules, ARRAY_COUNT(rules), MEMORIES_VERSION, source_commit,
    };
    command_line_read(&line, count, arguments);
    read_listen(options);
    check_mail_addresses(&options->mail);
    options->webhook = read_url("--webhook-file", options->webhook_file);
    options->heartbeat = read_url("--heartbeat-file", options->heartbeat_file);
    if (options->installs && options->uninstalls)
        wrong_usage("--install and --uninstall can't be used together");
    if (options->installs && !list_for_unit(options, &line)) {
        perror("memories-agent: can't determine the paths for the systemd unit");
        exit(EXIT_FAILURE);
    }
}
