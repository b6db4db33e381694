/* cron.h - reads the five fields of a time in a crontab(5) */
#ifndef PLUGINS_TOPOLOGIES_STANDALONE_CRON_H
#define PLUGINS_TOPOLOGIES_STANDALONE_CRON_H

#include "sdk/kit/plugin.h"

/*
 * Adds to `schedule` what node/updater/cron.py needs, or refuses the text as the key `where`:
 *
 *   minutes, hours, days, months, weekdays   lists of numbers; Sunday is 0
 *   either_day   one of `days` and `weekdays` has to fit, not both: neither field begins with a star
 *   is_fixed     it names times of day, not intervals: neither minute nor hour begins with a star
 */
int32_t cron_read(struct memories_call *call, const char *text, const char *where, json_object *schedule);

#endif
