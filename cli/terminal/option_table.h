/* option_table.h - reads a command's options, and lists them for --help, by one description of each */
#ifndef CLI_TERMINAL_OPTION_TABLE_H
#define CLI_TERMINAL_OPTION_TABLE_H

#include <stdio.h>

struct option_description {
    const char *name;     /* "state-dir" */
    const char *argument; /* "DIR"; "[=FORM]" if it may be left out; NULL if the option has none */
    const char *help;     /* one sentence without a full stop */
    int words;            /* for the program's completion: what the argument may be */
    char letter;          /* 0: no short form */
};

/* Both arrays have `count` elements. An option's id is its index in them. */
struct option_table {
    const struct option_description *descriptions;
    const bool *has; /* which of them the command takes */
    int count;
};

enum { OPTIONS_END = -1, OPTIONS_UNKNOWN = -2, OPTIONS_NO_VALUE = -3 };
/* After a mistake optopt is a letter, or this plus the id of a long option; 0 for a word that is none, or may mean
 * several. */
enum { OPTIONS_LONG_BASE = 1000 };

/* getopt_long without its messages: the id of the next option, or one of the three above. Set optind to 0 before the
 * first. stop_at_argument: the options end at the first argument, which is the command's name. */
int option_table_next(struct option_table table, bool stop_at_argument, int argc, char **argv);
/* The id for a letter, or for a value of optopt. */
int option_table_find(struct option_table table, int value);
/* Prints nothing if the command takes none. column: where the explanations begin. */
void option_table_print(struct option_table table, FILE *out, const char *heading, int column);

#endif
