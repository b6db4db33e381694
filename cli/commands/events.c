/* events.c - the command events: what was done to a deployment, and what is being done, one line each */
#include <stdio.h>
#include <string.h>

#include "cli/command.h"
#include "cli/report.h"
#include "cli/terminal/screen.h"
#include "cli/work.h"
#include "common/base/json.h"
#include "common/product/wrap.h"

/* The text of an event: "node/node1: done" for an operation of the engine, the message of an error, or otherwise who
 * has done it, and to which keys. */
static void print_entry(FILE *out, json_object *entry)
{
    json_object *detail = json_get(entry, "detail"), *error = json_get(detail, "error");
    const char *at = json_get_string(entry, "at"), *event = json_get_string(entry, "event");
    const char *key = json_get_string(detail, "key"), *state = json_get_string(detail, "state");
    const char *actor = json_get_string(entry, "actor"), *message = json_get_string(error ? error : detail, "message");
    fprintf(out, "%s  ", at ? at : "-");
    if (text_equals(event, "remark") && json_get_string(detail, "program") && json_get_string(detail, "text")) {
        /* "agent: replacing node2, which has been lost for 2m" */
        text_put(out, json_get_string(detail, "program"));
        text_put_after(out, ": ", json_get_string(detail, "text"));
        fputc('\n', out);
        return;
    }
    text_put(out, event ? event : "-");
    if (key && state) {
        text_put_after(out, " ", key);
        fprintf(out, ": %s", !strcmp(state, "intent") ? "begun" : state);
    }
    if (actor && (!key || !state || json_says(entry, "event", "action")))
        text_put_after(out, " by ", actor);
    if (json_get(detail, "release"))
        fprintf(out, ": to release %lld", (long long)json_object_get_int64(json_get(detail, "release")));
    json_object *keys = json_get_array(detail, "changed_keys");
    for (size_t i = 0; keys && i < json_object_array_length(keys); i++)
        text_put_after(out, i ? ", " : ": ", json_object_get_string(json_object_array_get_idx(keys, i)));
    if (!message && json_says(entry, "event", "backup"))
        message = json_get_string(detail, "file");
    if (!message && json_get(detail, "archive") && json_says(entry, "event", "restore"))
        message = json_get_string(detail, "created_at");
    text_put_after(out, ": ", message);
    fputc('\n', out);
}

struct printer {
    bool json, follows;
    size_t count; /* entries so far */
};

/* Prints one document, or with --follow one line for each entry, because nobody knows which entry is the last. */
static int on_entry(const char *text, void *user_data)
{
    struct printer *printer = user_data;
    interrupt_repeat();
    json_object *entry = printer->json ? NULL : json_tokener_parse(text);
    if (entry) {
        struct wrap wrap;
        print_entry(wrap_begin(&wrap, stdout, WRAP_MESSAGE), entry);
        wrap_end(&wrap);
    } else if (printer->follows) {
        puts(text);
    } else {
        printf("%s%s", printer->count ? ",\n" : "[", text);
    }
    json_object_put(entry);
    printer->count++;
    return printer->follows && fflush(stdout) != 0; /* non-zero when nobody reads the output any more */
}

int run_events(struct program *program)
{
    const struct settings *settings = &program->settings;
    memories_error *error = NULL;
    struct printer printer = { .json = program_has(program, OPTION_JSON),
                               .follows = program_has(program, OPTION_FOLLOW) };
    if (printer.follows)
        interrupt_catch(program->context, NULL, NULL);
    int failed = memories_events(program->context, settings->arguments[0], settings->last, printer.follows, on_entry,
                                 &printer, &error);
    if (printer.json && !printer.follows && printer.count)
        puts("]");
    return failed ? report_error(program, error) : EXIT_OK;
}
