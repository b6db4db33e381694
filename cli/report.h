/*
 * report.h - prints errors and results, for people or as JSON
 *
 * Results go to standard output, errors to standard error. With --json an error is one line: {"error": {…}}.
 */
#ifndef CLI_REPORT_H
#define CLI_REPORT_H

#include <json-c/json.h>
#include <stdio.h>

#include "cli/command.h"
#include "cli/terminal/table.h"
#include "common/base/text.h"

/* Prints an error of the library with all errors that are chained to it, and frees it. Returns the exit code. */
int report_error(const struct program *program, memories_error *error);
/* Prints an error that the program itself has found, and returns `exit_code`. hint: may be NULL. */
int report_problem(const struct program *program, int exit_code, const char *hint, const char *format, ...)
    PRINTF_LIKE(4, 5);
/* The same for a wrong command line. The hint is the command's --help. */
int report_usage(const struct program *program, const char *format, ...) PRINTF_LIKE(2, 3);
int report_no_memory(const struct program *program);
/* Prints a warning of the program's own behind `prefix`, or as an event where the library's are lines of JSON. */
void report_warning(const struct program *program, const char *operation, const char *prefix, const char *text);
/* Prints one line of advice to standard error, unless there is --quiet or --json. */
void report_advice(const struct program *program, const char *format, ...) PRINTF_LIKE(2, 3);

/* Whether results go to a terminal. Elsewhere a program may read them, so their form stays from release to release. */
bool print_is_for_person(void);
/* Prints "Label: value" to standard output; nothing if value is NULL. */
void print_field(const char *label, const char *value);
/* Prints which addresses of a status or a result are unchecked. */
void print_unchecked_addresses(json_object *json);
/* The records that the names of a deployment's sites need. */
void print_dns_records(json_object *json);
/* The real times of data that came from an archive, and what they lack. json: a deployment. */
void print_restored(FILE *stream, json_object *json);
/* Prints each line of a program's output, indented. On a terminal a bar sets them apart from our own lines. */
void print_lines(FILE *stream, const char *lines);
/* Prints "status: name: text" and `tail` for a check of the doctor or a step of a trial; the status unless it is "ok".
 */
void print_check(json_object *check, const char *tail);
/* Adds a cell for each of these string members. keys: ends with NULL. */
void table_add_members(struct table *table, json_object *object, const char *const *keys);
#define TABLE_ADD_MEMBERS(table, object, ...) \
    table_add_members(table, object, (const char *const[]){ __VA_ARGS__, NULL })
/* table_print, which returns the exit code here. */
int print_table(const struct program *program, struct table *table);
/* Prints a line such as "Primary Node: primary" for each member that is not in `known` (names, with NULL at the end).
 * These are fields of a plugin that this program does not know. */
void print_other_fields(json_object *json, const char *const *known);
/* The same with the values at this column. */
void print_other_fields_at(json_object *json, const char *const *known, unsigned margin);

/* Prints a document to standard output: indented on a terminal, otherwise on one line. Returns the exit code. */
int print_json_object(const struct program *program, json_object *json);
/* The same, always indented: for documents that people want to read. */
int print_json_indented(const struct program *program, json_object *json);

/* Prints a document for people, and returns the exit code. */
typedef int document_printer(struct program *program, json_object *document);
/* Prints a document of the library with `print`; as JSON with --json, or if that is NULL. Returns the exit code. */
int print_document(struct program *program, const char *text, document_printer *print);
/* The same for what a call has returned: it takes the text over, or prints the error if there is none. */
int print_answer(struct program *program, char *text, memories_error *error, document_printer *print);

/* To be called once, before anything is printed. From then on, if the reader of the output goes away, the program ends
 * when its work is done and not in the middle of it. */
void print_setup(void);
/* Writes everything that is buffered. Returns `exit_code`, or EXIT_FAILED if that was not possible; the error has been
 * printed. */
int print_finish(const struct program *program, int exit_code);

/* Writes a document and `end`, as UTF-8 whatever its strings hold: all JSON leaves the program here. form: json-c's
 * flags. false without memory. */
bool document_put(FILE *stream, json_object *json, int form, const char *end);
/* Parses a document of the library. NULL if it can't be read; the error has been printed. */
json_object *document_read(const struct program *program, const char *text);
/* The same for what a call has returned, as for print_answer. Returns the exit code; after EXIT_OK there is *answer. */
int answer_read(const struct program *program, char *text, memories_error *error, json_object **answer);
/* New references, or NULL without a message. The first two take their argument over, which may be NULL. */
json_object *document_take(char *text);
json_object *document_of_config(memories_config *config);
json_object *document_of_deployment(memories_context *context, const char *id);

#endif
