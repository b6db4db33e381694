/* search.h - the directories in which plugins are searched for */
#ifndef CORE_LOADER_SEARCH_H
#define CORE_LOADER_SEARCH_H

/* The path itself. For NULL: MEMORIES_PLUGIN_PATH, or else the installed directory. */
const char *search_path_or_default(const char *search_path);
/* The next directory of the path as a new string; moves *at after it. NULL at the end, or if memory ran out. Empty
 * names are skipped. */
char *search_path_next(const char **at);
/* The paths of all files in its directories, as far as they can be listed. New reference. */
struct json_object *search_path_files(const char *search_path);

#endif
