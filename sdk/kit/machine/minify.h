/*
 * minify.h - removes the indentation of memories' own scripts from large user data
 *
 * The build can't do this: the receiver's text is in each node's recorded bootstrap, where a change restarts the node,
 * and the shell scripts are assembled for each node.
 */
#ifndef SDK_KIT_MACHINE_MINIFY_H
#define SDK_KIT_MACHINE_MINIFY_H

#include "sdk/kit/machine/setup.h"

/* Replaces those files' contents, and *boot_script, by shorter texts of the call. Changes nothing if the user's
 * commands, which the scripts contain, have indented lines. False: no memory. */
bool setup_minify(const struct setup *setup, struct setup_files *list, const char **boot_script);

#endif
