/* input.h - a file that is imported, in any format: its text, what its sender says of it, and the warnings about it */
#ifndef SERVER_BULK_INPUT_H
#define SERVER_BULK_INPUT_H

#include "common/service/json/text_window.h"
#include "server/bulk/dates.h"

/* Of a table. With a point or a comma as the decimal mark, that counts for columns whose own cells leave it open. */
enum number_style { NUMBERS_DEFAULT, NUMBERS_POINT, NUMBERS_COMMA, NUMBERS_TEXT, NUMBER_STYLES };

struct input_options {
    const char *text_name;             /* of the column or property that has the notes' text; or NULL */
    const char *date_name, *time_name; /* likewise, of a table's columns */
    const char *charset;               /* in small letters; or NULL */
    struct date_style dates;
    enum number_style numbers;
    bool converts_numbers; /* also with NUMBERS_DEFAULT */
    bool has_spaces;       /* each note names its space */
    bool gives_no_advice;  /* messages do not say how an option is put into the URL: the client has fields for them */
};

enum warning {
    WARNING_TITLE,
    WARNING_TEXT_NAME,
    WARNING_CHARSET,
    WARNING_SHORT_ROW,
    WARNING_AXES,
    WARNING_GEOMETRY,
    WARNING_NO_TEXT,
    WARNING_EMPTY_MEMORY,
    WARNING_MORE_PAGES,
    WARNING_SAME_ID,
    WARNING_YEAR,
    WARNING_CLOCK_CHANGE,
    WARNING_VECTOR,
    WARNING_NUMBERS_CONVERTED,
    WARNING_NUMBERS_DOUBTFUL,
    WARNING_NUMBERS_UNREADABLE,
    WARNING_NUMBERS_STORED,
    WARNING_NO_OWNER,
    WARNING_REPLACED,
    WARNING_RENAMED,
    WARNING_KINDS,
};

struct input {
    struct text_window window;
    struct input_options options;
    size_t line;              /* where the note begins that is being read */
    bool is_row;              /* that note comes from a table or the like, whose ids may only count its rows */
    bool is_exported;         /* it has the form of this server's export */
    const char *ownerless_id; /* if it is a relation with an owner: the id that it has without one; else NULL */
    const struct tag *cells;  /* of a table: its tags before their numbers were converted; else NULL */
    struct {
        size_t count;
        struct problem first;
    } warnings[WARNING_KINDS];
};

/* Of each kind the first is kept, with its line, and the others are counted. */
void input_warn(struct input *input, enum warning kind, const char *format, ...) PRINTF_LIKE(3, 4);
/* Adds a comma and the member "warnings", if there are any. */
void input_write_warnings(const struct input *input, struct buffer *answer);

enum input_option {
    OPTION_NONE,
    OPTION_TEXT,
    OPTION_DATES,
    OPTION_ZONE,
    OPTION_EXISTING,
    OPTION_MARK,
    OPTION_NO_NUMBERS
};

/* Names the option that settles a problem, adds the advice for it, and returns the status. */
int input_ask(const struct input *input, enum input_option option, struct problem *problem);

/* Puts the line before a problem's message, and returns its status. */
int input_locate(const struct input *input, struct problem *problem);

void input_clear(struct input *input);
#define AUTO_INPUT __attribute__((cleanup(input_clear)))

#endif
