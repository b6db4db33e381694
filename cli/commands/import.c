/* import.c - the command import, which prints the configuration for a Compose file */
#include <stdio.h>
#include <string.h>

#include "cli/report.h"
#include "cli/terminal/screen.h"
#include "common/base/json.h"
#include "common/product/wrap.h"

static bool says_the_same(json_object *one, json_object *other)
{
    return !strcmp(json_get_string(one, "text"), json_get_string(other, "text")) &&
           !strcmp(json_get_string(one, "hint"), json_get_string(other, "hint"));
}

/* Prints the note at `first` once, below the keys of all that say the same. These are marked as printed. */
static void print_alike(json_object *notes, size_t first)
{
    json_object *note = json_object_array_get_idx(notes, first);
    struct wrap wrap;
    FILE *out = wrap_begin(&wrap, stderr, WRAP_MESSAGE);
    fprintf(out, "memories: %snote:%s ", screen_colour(stderr, COLOUR_YELLOW), screen_colour(stderr, COLOUR_NONE));
    for (size_t i = first; i < json_object_array_length(notes); i++) {
        json_object *other = json_object_array_get_idx(notes, i);
        if (!json_get_string(other, "key") || !says_the_same(note, other))
            continue;
        text_put_after(out, i > first ? ", " : "", json_get_string(other, "key"));
        json_object_object_del(other, "key");
    }
    text_put_after(out, ": ", json_get_string(note, "text"));
    text_put_after(out, "\n  hint: ", json_get_string(note, "hint"));
    fputc('\n', out);
    wrap_end(&wrap);
}

static int print_import(struct program *program, json_object *answer)
{
    json_object *notes = json_get_array(answer, "notes");
    fputs(json_get_string(answer, "yaml"), stdout);
    fflush(stdout);
    for (size_t i = 0; i < json_object_array_length(notes); i++)
        if (json_get_string(json_object_array_get_idx(notes, i), "key"))
            print_alike(notes, i);
    return EXIT_OK;
}

int run_import(struct program *program)
{
    memories_error *error = NULL;
    const char *topology = program_value(program, OPTION_IMPORT_TOPOLOGY) ?: "swarmed";
    char *text = memories_import_as(program->context, program->settings.arguments[0], topology, &error);
    return print_answer(program, text, error, print_import);
}
