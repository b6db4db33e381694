/*
 * quote.h - text as a value in another language, so that its reader gets back every byte
 *
 * One function for each language that the plugins write. Whoever writes a value into a script, a unit or a cloud-config
 * by other means loses some texts: a dollar sign, a line break, a quotation mark.
 */
#ifndef SDK_KIT_QUOTE_H
#define SDK_KIT_QUOTE_H

#include <json-c/json.h>
#include <stdio.h>

#include <memories/kit/quote.h>

#include "common/base/shell.h"
#include "sdk/kit/plugin.h"

/* A template of Go that gives this text: Docker expands the variables and the mounts of its services (SwarmKit's
 * template package). */
void quote_go_template(struct buffer *text, const char *string);

/* A string of nft(8), for a comment. That language has no escapes and few bytes for one: quotation marks become
 * apostrophes, what is no text a space, and the end of a long one is left out. */
void quote_nft(FILE *script, const char *string);

/* The lines Environment= and ExecStart= of a systemd unit's [Service]. `environment`: {name: text}, or NULL; `command`:
 * the program and its arguments, at least one. */
void quote_unit_service(struct buffer *text, json_object *environment, json_object *command);
/* `bash -c quote_unit_variables UNIT COMMAND…` runs the command with the variables of those lines Environment= in the
 * file UNIT. Their values, which may be secrets, stand in no command line. */
extern const char quote_unit_variables[];

/* Whether an EnvironmentFile= can hold a variable, and its assignment there, which sh can read too. */
bool quote_file_takes(const char *name, const char *value);
void quote_file_variable(struct buffer *text, const char *name, const char *value);

#endif
