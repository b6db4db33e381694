/* options.c - the agent's command line, see options.h */
#include "agent/main/options.h"

#include "agent/notices/recipients.h"
#include "common/cleanup.h"

static const char usage[] = "Usage: memories agent [OPTION...]\n"
                            "Looks after the deployments of a state directory: see memories-agent(1).\n";

void options_read(struct options *options, int count, char **arguments)
{
    *options = (struct options){ 0 };
    const struct option_rule rules[] = {
        { "state-dir", .text = &options->state_dir },
        { "plugin-path", .text = &options->plugin_path },
        { "mail", .values = &options->mail },
        { "webhook-file", .text = &options->webhook_file },
    };
    const struct command_line line = { "memories-agent", usage, rules, ARRAY_COUNT(rules) };
    command_line_read(&line, count, arguments);
    recipients_check_addresses(&options->mail);
    options->webhook = recipients_read_webhook(options->webhook_file);
}
