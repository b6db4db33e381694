/* name.h - kinds and names of plugins, and the names of their files: KIND-NAME.so, or KIND-NAME.exec for a program */
#ifndef CORE_LOADER_NAME_H
#define CORE_LOADER_NAME_H

#include <stdint.h>

#define PLUGIN_NAME_BYTES 32 /* with the NUL */

/* "provider" or "topology"; "plugin" for any other kind. */
const char *plugin_kind_name(uint32_t kind);
/* 0 if the text names no kind. */
uint32_t plugin_kind_of(const char *text);
/* [a-z][a-z0-9_]{0,30} */
bool plugin_name_is_valid(const char *name);

struct plugin_file_name {
    uint32_t kind;
    char name[PLUGIN_NAME_BYTES];
};
/* Reads kind and name from the last part of `path`. False if the file does not have the name of a plugin. */
bool plugin_file_name_parse(const char *path, struct plugin_file_name *file);
/* Whether the name of this plugin's file is that of a program, which only memories-plugin-host can run. */
bool plugin_is_program(const char *path);
/* The path of a plugin in a directory: of the program if only that exists. New string; NULL without memory. */
char *plugin_path_in(const char *directory, uint32_t kind, const char *name);

#endif
