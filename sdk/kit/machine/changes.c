/* changes.c - the commands and files of a bootstrap that changes, see script.h */
#include "sdk/kit/machine/script.h"

#include <memories/kit/etcd.h>
#include <string.h>

#include "common/base/json.h"
#include "sdk/kit/quote.h"

/* These are not in the data directory, which belongs to the services and may be restored from another node's backup. */
#define DONE_COMMANDS "@scripts@/commands-done"
#define WRITTEN_FILES CLOUD_SCRIPT_DIRECTORY "/files-written"

/* ---- Commands ---- */

/* Like the other functions, it gets a command's number and then its words. */
#define DIGEST "command_digest() { printf '%s\\0' \"$@\" | sha256sum; }\n"

static const char functions[] =
    DIGEST "command_is_done() { grep -qsxF \"$(command_digest \"$@\")\" " DONE_COMMANDS "; }\n"
           "command_prepare() { command_is_done \"$@\" || systemctl stop $units; }\n"
           "command_note() {\n"
           "    { [ $number = 1 ] || head -n $((number - 1)) $record; echo \"$1\"; } >$record.new &&\n"
           "        sync $record.new && mv $record.new $record\n"
           "}\n"
           "command_run() {\n"
           "    ! command_is_done \"$@\" || return 0\n"
           "    digest=$(command_digest \"$@\") number=$1 record=" DONE_COMMANDS "\n"
           "    shift\n"
           "    command_note begun\n" /* it may undo what former ones in its place have done, also if it fails */
           "    \"$@\" && sync -f / /usr /var . || fail \"command $number failed\"\n"
           "    command_note \"$digest\"\n"
           "}\n";

void setup_commands_prepare(struct buffer *script, const struct layout *layout, json_object *bootstrap)
{
    json_object *commands = json_get_array(bootstrap, "commands");
    if (!json_count(commands))
        return;
    layout_printf(script, layout, "%swith_commands() {\n", functions);
    for (size_t i = 0; i < json_count(commands); i++) {
        json_object *command = json_at(commands, i);
        buffer_printf(script, "    $1 %zu", i + 1);
        for (size_t k = 0; k < json_count(command); k++) {
            const char *word = layout_expand(script->pool, layout, json_string_at(command, k));
            script->failed |= !word;
            buffer_add(script, " ");
            quote_shell(script, word ? word : "");
        }
        buffer_add(script, "\n");
    }
    buffer_add(script, "}\nwith_commands command_prepare\n");
}

void setup_commands_run(struct buffer *script, const struct layout *layout, json_object *bootstrap)
{
    if (json_count(json_get_array(bootstrap, "commands")))
        layout_add(script, layout, "cd @data@\nwith_commands command_run\n");
}

/* Earlier versions left an empty file, at first among the data. Their script has the commands between a cd and a touch,
 * each followed by its failure. Here each is made the arguments of `note`. */
static const char adopt_part[] =
    "if [ -e " CLOUD_SCRIPT " ] && [ ! -s " DONE_COMMANDS " ] &&\n"
    "    { [ -e " DONE_COMMANDS " ] || [ -e " CLOUD_DATA_DIRECTORY "/.commands-done ]; }; then (\n"
    "    " DIGEST "    number=0\n"
    "    note() { command_digest $((number += 1)) \"$@\"; }\n"
    "    eval \"$(awk 'on && /^    touch [^ ]*commands-done$/ { exit }\n"
    "        on { print (begins ? \"note\" : \"\") $0; begins = / fail \"command [0-9]+ failed\"$/ }\n"
    "        !on && $0 == \"    cd " CLOUD_DATA_DIRECTORY "\" { on = begins = 1 }' " CLOUD_SCRIPT ")\"\n"
    ") >" DONE_COMMANDS "; fi\n";

/* None of these versions had the command that permits etcd's first start, and all run again behind one that is new. */
void setup_commands_adopt(struct buffer *boot, json_object *bootstrap)
{
    json_object *first = json_at(json_get_array(bootstrap, "commands"), 0);
    const char *script = json_string_at(first, 2);
    if (first && !(script && strstr(script, MEMORIES_KIT_SPEC_ETCD_PERMIT)))
        layout_add(boot, &layout_default, adopt_part);
}

/* ---- Files ---- */

void setup_files_clear(struct buffer *boot)
{
    buffer_add(boot, "if [ -e " WRITTEN_FILES " ]; then\n"
                     "    LC_ALL=C sha256sum -c " WRITTEN_FILES " 2>/dev/null | sed -n 's/: OK$//p' |\n"
                     "        xargs -d '\\n' rm -f " WRITTEN_FILES "\n"
                     "fi\n");
}

/* A file elsewhere may have replaced one that the system needs. */
static bool is_in_own_directory(const char *path)
{
    return path && path[0] == '%' && path[1] && strchr("cdl", path[1]) && path[2] == '/' && !strstr(path, "/../");
}

void setup_files_note(struct buffer *text, json_object *bootstrap)
{
    size_t count = 0;
    json_each(json_get_array(bootstrap, "files"), file) {
        const char *given = json_get_string(file, "path");
        if (!is_in_own_directory(given) || !json_get(file, "content"))
            continue;
        const char *path = layout_expand(text->pool, &layout_default, given);
        text->failed |= !path;
        if (!count++)
            buffer_add(text, "[ ! -e " CLOUD_SCRIPT " ] || [ -e " WRITTEN_FILES " ] || (umask 077; sha256sum");
        buffer_add(text, " ");
        quote_shell(text, path ? path : "");
    }
    if (count)
        buffer_add(text, " >" WRITTEN_FILES ") || true\n");
}
