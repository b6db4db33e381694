/*
 * hint_parts.h - finds the commands and options that a hint names
 *
 * Core and plugins write their advice once, for a person at a terminal. Whoever wants other words renders these parts.
 * So a hint has to keep to this form:
 *
 *     memories VERB [ARGUMENT]... [--OPTION [VALUE]]... [-- WORD...]
 *
 * A command ends at a punctuation mark, or where ordinary words follow. An option without its command comes behind a
 * punctuation mark or a word such as "with"; behind other words it is taken for that of another program.
 */
#ifndef CORE_BASE_HINT_PARTS_H
#define CORE_BASE_HINT_PARTS_H

#include <json-c/json.h>

/* The array that memories_hint_parts describes. NULL without memory. */
json_object *hint_parts(const char *hint);

#endif
