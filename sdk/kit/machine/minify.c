/* minify.c - removes indentation, see minify.h */
#include "sdk/kit/machine/minify.h"

#include <string.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "sdk/kit/machine/script.h"

#define PYTHON_INDENT 4

enum language { SHELL, PYTHON };

static const struct own_script {
    const char *path;
    enum language language;
} own_scripts[] = {
    { CLOUD_SCRIPT, SHELL },
    { KEEP_SCRIPT, SHELL },
    { CLOUD_SCRIPT_DIRECTORY "/accounts", SHELL },
    { "/etc/memories/shipping/receiver.py", PYTHON },
    { CLOUD_SCRIPT_DIRECTORY "/" GUARD_SCRIPT_NAME, PYTHON },
};

/* Python keeps one space for each level. Python that is quoted in a shell script stays as it is. */
static const char *unindent(struct memories_call *call, const char *script, enum language language)
{
    if (!script)
        return NULL;

    struct buffer text = plugin_buffer(call);
    while (*script) {
        const char *quoted = text_after(script, "python3 -c '");
        const char *end = quoted ? strchrnul(quoted, '\'') : script + 1;
        size_t spaces = *script == '\n' ? strspn(end, " ") : 0;
        size_t kept_spaces = language == PYTHON ? spaces / PYTHON_INDENT : 0;

        buffer_add_bytes(&text, script, (size_t)(end - script) + kept_spaces);
        script = end + spaces;
    }
    return buffer_text(&text);
}

bool setup_minify(const struct setup *setup, struct setup_files *list, const char **boot_script)
{
    const char *commands = json_object_to_json_string(json_get(setup->config->bootstrap, "commands"));
    if (!commands)
        return false;
    if (strstr(commands, "\\n "))
        return true;

    array_each(list->files, list->count, file) {
        const struct own_script *script = ARRAY_FIND(own_scripts, ARRAY_COUNT(own_scripts), path, file->path);
        if (!script)
            continue;

        file->content = unindent(setup->call, file->content, script->language);
        if (!file->content)
            return false;
    }

    *boot_script = unindent(setup->call, *boot_script, SHELL);
    return *boot_script != NULL;
}
