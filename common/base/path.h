/*
 * path.h - tells the name of a file from a secret or an address that was given in its place
 *
 * Build systems keep secrets in variables, so a key or token often ends up where its path is wanted. A message that
 * repeats the "path" would put it into a log.
 */
#ifndef COMMON_BASE_PATH_H
#define COMMON_BASE_PATH_H

/* Whether the text is evidently what a file would hold: several lines, JSON, PEM, a section, a long token. */
bool path_is_content(const char *text);

/* Whether the text is evidently a path. Anything else, even a single word, may be a password. */
bool path_may_be_shown(const char *text);

/* Whether the text evidently names a place on another machine: a URL, HOST:PATH as for scp and rclone, or a share. With
 * "./" before it, it is a path. An address may have a password in it. */
bool path_is_address(const char *text);
/* Whether it begins with SCHEME:// */
bool path_is_url(const char *text);
/* A name in a directory, or in the folder of a URL, whose query stays last. New string; NULL: no memory. */
char *path_below(const char *folder, const char *name);

#endif
