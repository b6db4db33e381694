/* memories/kit/run.h - commands on nodes, or on this machine (host->run, since ABI 1.3) */
#ifndef MEMORIES_KIT_RUN_H
#define MEMORIES_KIT_RUN_H

#include <stddef.h>
#include <stdint.h>

#include <memories/kit/names.h>

MEMORIES_BEGIN_DECLS

/* A command with the default limits. node: NULL for this machine. words: the last one is NULL. input: text for its
 * standard input, which is the place for secrets; or NULL. All are borrowed. */
struct memories_command memories_kit_plugin_command(const char *node, const char *const *words, const char *input);

/* Runs the commands side by side. After 0 each has its result, also one that has failed. Any other code is reported:
 * MEMORIES_UNSUPPORTED if the core is older than ABI 1.3. */
int32_t memories_kit_plugin_run(struct memories_call *call, const struct memories_command *commands, size_t count,
                                const struct memories_command_result **results);

/* Why a command has not succeeded: the host's reason, or the exit code with the last line of its standard error. NULL
 * only if it has succeeded. */
const char *memories_kit_plugin_run_problem(struct memories_call *call, const struct memories_command_result *result);

#ifndef MEMORIES_KIT_NO_SHORT_NAMES
MEMORIES_KIT_SHORT_NAME(plugin_command);
MEMORIES_KIT_SHORT_NAME(plugin_run);
MEMORIES_KIT_SHORT_NAME(plugin_run_problem);
#endif

MEMORIES_END_DECLS

#endif
