/* commands.c - which commands of a node's bootstrap have run, see commands.h */
#include "plugins/providers/local/node/commands.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>

#include "common/base/fs.h"
#include "common/base/io.h"
#include "common/base/json.h"
#include "plugins/providers/local/node/base.h"

static int write_durably(int directory, const char *name, const char *text)
{
    AUTO_FD int file = openat(directory, name, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    return file < 0 || write_all(file, text, strlen(text)) || fsync(file) ? -1 : 0;
}

bool commands_node_is_set_up(int directory)
{
    return !faccessat(directory, NODE_SET_UP_MARK, F_OK, 0);
}

int commands_note_set_up(int directory)
{
    return write_durably(directory, NODE_SET_UP_MARK, "");
}

size_t commands_count_done(int directory, json_object *commands)
{
    AUTO_FREE char *text = fs_read(directory, NODE_COMMANDS_FILE, SIZE_MAX, NULL);
    if (!text)
        return commands_node_is_set_up(directory) ? json_count(commands) : 0;
    AUTO_JSON json_object *done = json_tokener_parse(text);
    size_t count = 0;
    while (count < json_count(commands) && json_object_equal(json_at(commands, count), json_at(done, count)))
        count++;
    return count;
}

bool commands_are_done(int directory, json_object *commands)
{
    return commands_node_is_set_up(directory) && commands_count_done(directory, commands) == json_count(commands);
}

int commands_note_done(int directory, json_object *commands, size_t count)
{
    AUTO_JSON json_object *done = json_object_new_array();
    int failed = !done;
    for (size_t i = 0; !failed && i < count; i++)
        failed = json_add(done, json_ref(json_at(commands, i)));
    const char *text = failed ? NULL : json_object_to_json_string_ext(done, NODE_JSON_FLAGS);
    if (!text) {
        errno = ENOMEM;
        return -1;
    }
    return write_durably(directory, NODE_COMMANDS_FILE ".new", text)
               ? -1
               : renameat(directory, NODE_COMMANDS_FILE ".new", directory, NODE_COMMANDS_FILE);
}

int commands_note_success(int directory, json_object *commands, size_t count)
{
    AUTO_FD int disk = openat(directory, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    return disk < 0 || syncfs(disk) ? -1 : commands_note_done(directory, commands, count);
}

/* The list comes first: without it the mark would stand for the new commands. A node without commands is set up. */
int commands_prepare_change(int directory, json_object *commands)
{
    if (faccessat(directory, NODE_COMMANDS_FILE, F_OK, 0) &&
        commands_note_done(directory, commands, commands_count_done(directory, commands)))
        return -1;
    return json_count(commands) ? 0 : commands_note_set_up(directory);
}
