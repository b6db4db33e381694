/* form.h - prints rows of a label and a value to standard output, with the values aligned */
#ifndef CLI_TERMINAL_FORM_H
#define CLI_TERMINAL_FORM_H

#include "cli/terminal/screen.h"

/* The column at which the values begin. */
enum { FORM_MARGIN = 13 };

/* A label that may have several rows. Only the first one shows it. */
struct form_label {
    const char *text;
    bool is_shown;
};
#define LABEL(text_) (&(struct form_label){ .text = (text_) })

/* The beginning of a value, which has a colour: "running". */
struct form_state {
    enum colour colour;
    const char *text;
};
#define STATE(colour, text) ((struct form_state){ colour, text })
#define NO_STATE STATE(COLOUR_NONE, "")

/* Prints the state, and directly behind it the formatted text. A long value is broken between words. */
void form_row(struct form_label *label, struct form_state state, const char *format, ...) PRINTF_LIKE(3, 4);

#endif
