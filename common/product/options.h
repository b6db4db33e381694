/* options.h - the ids and traits of the options in options.def */
#ifndef COMMON_PRODUCT_OPTIONS_H
#define COMMON_PRODUCT_OPTIONS_H

#include <stdint.h>
#include <string.h>

#include <memories/backups.h>
#include <memories/logs.h>
#include <memories/memories.h>
#include <memories/state.h>

enum option_id {
#define DECLARE_OPTION(id, ...) OPTION_##id,
#include "common/product/options.def"
#undef DECLARE_OPTION
    OPTION_COUNT
};

/* For options that don't belong to particular commands. All of these may also stand before the command. */
enum option_scope {
    SCOPE_BASIC = 1 << 0,   /* every command takes it */
    SCOPE_COMMON = 1 << 1,  /* every command that is not a program of its own */
    SCOPE_AUTHOR = 1 << 2,  /* the same, but it is for plugin authors: only `memories --help` lists it */
    SCOPE_PROGRAM = 1 << 3, /* only before the command */
    SCOPE_ANY = SCOPE_BASIC | SCOPE_COMMON | SCOPE_AUTHOR | SCOPE_PROGRAM,
};

/* Each option has either `commands` or `scope`. The other traits are optional. */
struct option_traits {
    const char *commands; /* those that take it, separated by spaces */
    enum option_scope scope;
    /* An ambiguous abbreviation means the option with the lowest generation. Give a new option a higher one than all
     * released options have. */
    unsigned generation;
    uint32_t common_flag; /* see COMMON_FLAG */
    uint32_t own_flag;    /* see OWN_FLAG */
    const char *c_name;   /* in hints for C programs. NULL: the option's name; "": it is omitted */
    const char *c_setter; /* the function that sets it, which those hints name too */
    const char *keyword;  /* in Python. NULL: the name with underscores; "": there is none */
    bool is_cli_only;     /* the library has no counterpart, so memories_hint_parts treats it as text */
};

/* The option sets one of the flags that the calls for changes share, such as MEMORIES_NO_WAIT. */
#define COMMON_FLAG(flag) .common_flag = (flag), .c_name = #flag
/* It sets a flag that only its command's call takes, usually in `flags` of its struct memories_VERB_options. */
#define OWN_FLAG(flag) .own_flag = (flag), .c_name = #flag

/* Whether `commands` names this one. Of a command like "state push", the first word counts. */
static inline bool option_belongs_to(const struct option_traits *traits, const char *command)
{
    size_t length = strcspn(command, " ");
    const char *word = traits->commands;

    while (word && *word) {
        size_t word_length = strcspn(word, " ");
        if (word_length == length && !strncmp(word, command, length))
            return true;
        word += word_length;
        word += strspn(word, " ");
    }
    return false;
}

#endif
