/* progress_region.h - draws the progress at the bottom of a terminal: the present step, and what it is doing */
#ifndef CLI_PROGRESS_REGION_H
#define CLI_PROGRESS_REGION_H

#include "cli/progress.h"

/* Writes all changes of the screen at once, so that it does not flicker. line: stays above the region; may be NULL.
 * region: false removes it. */
void region_paint(struct progress *progress, const char *line, bool region);

/* Whether the resource's key has to be printed before the text. */
bool needs_key(const char *key, const char *text);

#endif
