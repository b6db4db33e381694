/* guest.c - a node on a machine that exists, by node/scripts/guest.sh, see <memories/kit/machine.h> */
#include <memories/kit/machine.h>

#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "sdk/kit/machine/accounts.h"
#include "sdk/kit/machine/script.h"
#include "sdk/kit/quote.h"

#define LINE_BYTES_MAX 1000
#define LISTED_MARK "\nmemories-layout "

extern const char script_reliance[];

/* ---- The layout ---- */

int32_t linux_choose(struct memories_call *call, const char *name, json_object *choices)
{
    struct layout layout;
    int32_t code = layout_init(call, name, &layout);
    if (code)
        return code;
    if (json_set_format(choices, "service_units", "%s-", layout.stem) ||
        json_set_string(choices, "service_logs", layout.logs) || json_set_bool(choices, "accounts", true))
        return plugin_no_memory(call);
    return MEMORIES_OK;
}

int32_t linux_expand(struct memories_call *call, const char *name, const char *text, const char **expanded)
{
    struct layout layout;
    int32_t code = layout_init(call, name, &layout);
    if (code)
        return code;
    *expanded = layout_expand(call, &layout, text);
    return *expanded ? MEMORIES_OK : plugin_no_memory(call);
}

/* ---- The files ---- */

/* The machine's list has a line for each file. */
static int32_t check_file(struct memories_call *call, const struct setup_files *list, size_t index)
{
    const struct linux_file *file = &list->files[index];
    if (file->path[0] != '/' || strchr(file->path, '\n'))
        return plugin_fail(call, MEMORIES_INVALID, NULL, "give an absolute path without a line break",
                           "can't write a file to \"%s\"", file->path);
    if (!*file->mode || file->mode[strspn(file->mode, "01234567")])
        return plugin_fail(call, MEMORIES_INVALID, file->path, NULL, "\"%s\" is not an octal file mode", file->mode);
    for (size_t i = 0; i < index; i++)
        if (!strcmp(list->files[i].path, file->path) && strcmp(list->files[i].content, file->content) != 0)
            return plugin_fail(call, MEMORIES_INVALID, NULL, "rename the file or the service",
                               "two files have the path %s", file->path);
    return MEMORIES_OK;
}

int32_t linux_files(struct memories_call *call, const struct linux_node *node, const struct linux_file **files,
                    size_t *count)
{
    struct layout layout;
    int32_t code = layout_init(call, node->layout, &layout);
    if (code)
        return code;
    AUTO_JSON json_object *bootstrap = setup_resolve(call, node->bootstrap, node->access_address);
    if (!bootstrap)
        return plugin_no_memory(call);
    const struct cloud_config config = {
        .bootstrap = bootstrap, .first = node->at_boot, .files = node->files, .file_count = node->file_count
    };
    const struct setup setup = { .call = call, .layout = &layout, .config = &config, .is_guest = true };
    struct setup_files list;
    code = setup_list_files(&setup, &list);
    for (size_t i = 0; !code && i < list.count; i++) {
        list.files[i].mode = plugin_copy(call, list.files[i].mode); /* it may be a part of `bootstrap` */
        code = list.files[i].mode ? check_file(call, &list, i) : plugin_no_memory(call);
    }
    *files = list.files;
    *count = code ? 0 : list.count;
    return code;
}

/* ---- The scripts ---- */

const char *linux_reliance(void)
{
    return script_reliance;
}

static bool is_printable(char character)
{
    return character >= ' ' && character <= '~';
}

static bool is_label(const char *text)
{
    size_t length = 0;
    while (is_printable(text[length]))
        length++;
    return !text[length] && length <= LINE_BYTES_MAX;
}

/* What restarts when the file at `index` of setup_list_files changes. Any service may read those of the bootstrap. */
static const char *reader_of(const struct layout *layout, json_object *bootstrap, size_t index, const char *path)
{
    size_t file_count = json_count(json_get_array(bootstrap, "files"));
    if (index < file_count)
        return "all";
    size_t of_services = json_count(json_get_array(bootstrap, "services")) * (layout_hides_variables(layout) ? 2 : 1);
    return index - file_count < of_services ? strrchr(path, '/') + 1 : "none";
}

/* The accounts and groups that the node creates if the machine lacks them. */
static void append_names(struct buffer *script, const struct layout *layout, json_object *services)
{
    char account[SETUP_ACCOUNT_BYTES];
    json_each(services, service) {
        if (!setup_account_of(layout, service, account))
            continue;
        buffer_printf(script, "want_name passwd %s\nwant_name group %s\n", account,
                      setup_account_is_apart(service) ? account : layout->stem);
    }
    if (*layout->readers)
        buffer_printf(script, "want_name group %s\n", layout->readers);
}

/* Calls a function of guest.sh with a text that the machine keeps as a line. */
static int32_t append_line(struct buffer *script, const char *function, const char *name, const char *line)
{
    if (!is_label(line))
        return plugin_fail(script->pool, MEMORIES_INVALID, NULL, NULL,
                           "a node's %s must be at most %d bytes of printable ASCII", name, LINE_BYTES_MAX);
    buffer_printf(script, "%s ", function);
    quote_shell(script, line);
    buffer_add(script, "\n");
    return MEMORIES_OK;
}

static int32_t append_installation(struct buffer *script, const struct layout *layout, const struct linux_node *node)
{
    struct memories_call *call = script->pool;
    const struct linux_file *files = NULL;
    size_t count = 0;
    int32_t code = append_line(script, "begin_install", "label", node->label ? node->label : "");
    for (const char *const *line = node->reserved; !code && line && *line; line++)
        code = append_line(script, "reserve", "reservation", *line);
    if (!code)
        code = linux_files(call, node, &files, &count);
    if (code)
        return code;
    buffer_add(script, "at_removal ");
    quote_shell(script, node->at_removal ? node->at_removal : "");
    buffer_add(script, node->is_stopped ? "\nbegin_stopped\n" : "\n");
    append_names(script, layout, json_get_array(node->bootstrap, "services"));
    for (size_t i = 0; i < count; i++) {
        buffer_add(script, "want_file ");
        quote_shell(script, files[i].path);
        buffer_printf(script, " %s %s ", files[i].mode, reader_of(layout, node->bootstrap, i, files[i].path));
        quote_shell(script, files[i].content);
        buffer_add(script, "\n");
    }
    return MEMORIES_OK;
}

int32_t linux_script(struct memories_call *call, const struct linux_node *node, enum linux_action action,
                     const char **script)
{
    static const char *const functions[] = {
        [LINUX_READ] = ":",           [LINUX_INSTALL] = "end_install", [LINUX_STOP] = "stop_node",
        [LINUX_START] = "start_node", [LINUX_REMOVE] = "remove_node",  [LINUX_LIST] = "list_nodes",
    };
    if ((size_t)action >= ARRAY_COUNT(functions))
        return plugin_fail(call, MEMORIES_INVALID, NULL, NULL,
                           "%d is not a valid value for the `action` argument of linux_script()", (int)action);
    struct layout layout;
    int32_t code = layout_init(call, node->layout, &layout);
    if (code)
        return code;
    /* A shell reads up to the closing parenthesis before it runs anything. */
    struct buffer text = plugin_buffer(call);
    buffer_add(&text, "(\nexec </dev/null\n");
    setup_append_guest(&text, &layout);
    code = node->claim ? append_line(&text, "claim_as", "claim", node->claim) : MEMORIES_OK;
    if (!code && action == LINUX_INSTALL)
        code = append_installation(&text, &layout, node);
    if (code)
        return code;
    buffer_printf(&text, "%s\n", functions[action]);
    if (action != LINUX_LIST)
        buffer_printf(&text, "await_bootstrap %u\nreport\n", node->wait_s);
    buffer_add(&text, ")\n");
    *script = buffer_text(&text);
    return *script ? MEMORIES_OK : plugin_no_memory(call);
}

/* ---- Their output ---- */

/* The rest of the last line that begins with `mark`, made fit for a terminal; "" if there is none, or it is cut off. A
 * login may print anything before it. NULL: no memory. */
static const char *line_after(struct memories_call *call, const char *output, const char *mark)
{
    const char *rest = "";
    for (const char *at = output; at && (at = strstr(at, mark)); at = rest)
        rest = at + strlen(mark);
    size_t length = strchr(rest, '\n') ? strcspn(rest, "\n") : 0;
    char *line = plugin_format(call, "%.*s", (int)(length < LINE_BYTES_MAX ? length : LINE_BYTES_MAX), rest);
    for (char *at = line; at && *at; at++)
        if (!is_printable(*at))
            *at = '?';
    return line;
}

int32_t linux_parse_report(struct memories_call *call, const char *output, struct linux_report *report)
{
    static const struct {
        const char *word;
        enum linux_state state;
    } states[] = {
        { "absent", LINUX_ABSENT },
        { "pending", LINUX_PENDING },
        { "ready", LINUX_READY },
        { "stopped", LINUX_STOPPED },
        { "failed", LINUX_FAILED },
        { "interrupted", LINUX_INTERRUPTED },
        { "half-removed", LINUX_HALF_REMOVED },
    };
    *report = (struct linux_report){ .state = LINUX_UNKNOWN, .label = "", .reason = "", .claim = "" };
    const char *label = line_after(call, output, "\nmemories-label ");
    const char *line = line_after(call, output, "\nmemories-state ");
    const char *claim = line_after(call, output, "\nmemories-claim ");
    if (!label || !line || !claim)
        return plugin_no_memory(call);
    size_t length = strcspn(line, " ");
    const char *reason = line[length] ? line + length + 1 : "";
    for (size_t i = 0; i < ARRAY_COUNT(states); i++)
        if (strlen(states[i].word) == length && !strncmp(line, states[i].word, length))
            *report =
                (struct linux_report){ .state = states[i].state, .label = label, .reason = reason, .claim = claim };
    return MEMORIES_OK;
}

static int32_t parse_listed(struct memories_call *call, const char *text, struct linux_report *report)
{
    int32_t code = linux_parse_report(call, text, report);
    if (code)
        return code;
    const char *claimed = line_after(call, text, "\nmemories-claimed ");
    report->layout = line_after(call, text, LISTED_MARK);
    report->reserved = line_after(call, text, "\nmemories-reserved ");
    if (!text || !claimed || !report->layout || !report->reserved)
        return plugin_no_memory(call);
    report->claimed_s = strtoll(claimed, NULL, 10);
    return MEMORIES_OK;
}

int32_t linux_parse_list(struct memories_call *call, const char *output, const struct linux_report **reports,
                         size_t *count)
{
    *reports = NULL;
    *count = 0;
    if (!output || !strstr(output, "\nmemories-listed\n"))
        return MEMORIES_OK;
    size_t total = 0;
    for (const char *at = output; (at = strstr(at, LISTED_MARK)); at++)
        total++;
    struct linux_report *list = plugin_allocate(call, (total + 1) * sizeof *list);
    if (!list)
        return plugin_no_memory(call);
    *reports = list;
    int32_t code = MEMORIES_OK;
    for (const char *at = strstr(output, LISTED_MARK), *next; !code && at; at = next) {
        next = strstr(at + 1, LISTED_MARK);
        code = parse_listed(call, next ? plugin_format(call, "%.*s", (int)(next - at), at) : at, &list[(*count)++]);
    }
    return code;
}
