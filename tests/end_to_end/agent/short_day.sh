#!/bin/sh
# short_day.sh - of day.sh one fault of each kind, without the pauses between them
exec sh "${srcdir:-.}/tests/end_to_end/agent/day.sh" 1 member_killed member_loses_disk single_killed disk_full instance_lost \
    person_is_killed
