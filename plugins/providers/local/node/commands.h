/*
 * commands.h - which commands of a node's bootstrap have run
 *
 * Two files in the node's directory tell it. NODE_COMMANDS_FILE lists the commands that have succeeded, in their order;
 * a list is run from the first command that differs from it. NODE_SET_UP_MARK exists when the node has been set up
 * once: a later failure is one of an update, and leaves a node that is worth keeping. A node of an earlier version has
 * only the mark, which then stands for all commands of its definition.
 */
#ifndef LOCAL_NODE_COMMANDS_H
#define LOCAL_NODE_COMMANDS_H

#include <json-c/json.h>

/* `directory` is the node's; `commands` is an array, or NULL. Functions that write return 0, or -1 with errno. */

bool commands_node_is_set_up(int directory);
int commands_note_set_up(int directory);

/* How many of `commands`, from the first on, need not run. */
size_t commands_count_done(int directory, json_object *commands);
/* Whether the node is set up, and none has to run. */
bool commands_are_done(int directory, json_object *commands);
/* Records that the first `count` of them have succeeded, and forgets all others. */
int commands_note_done(int directory, json_object *commands, size_t count);
/* The same after the last of them has run: it flushes that command's work to the disk first. */
int commands_note_success(int directory, json_object *commands, size_t count);

/* To be called before the definition with `commands` is replaced by one with others. */
int commands_prepare_change(int directory, json_object *commands);

#endif
