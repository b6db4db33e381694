/* shell_line.h - lets sh become the program that a line ends with */
#ifndef PLUGINS_TOPOLOGIES_STANDALONE_SHELL_LINE_H
#define PLUGINS_TOPOLOGIES_STANDALONE_SHELL_LINE_H

/* A shell that stays ends at once at the stop signal, and its program is killed before it has finished its work.
 * Returns where "exec " can be put into the line; NULL if it is not certain that the line would mean the same. */
const char *shell_line_exec_place(const char *line);

#endif
