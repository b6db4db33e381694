#!/bin/sh
# failover.sh - a primary that is cut off, or frozen, is replaced within the documented timeouts, and no commit is lost
#
# In these two faults of faults.sh the former primary lives on, and could acknowledge commits.
exec sh "${srcdir:-.}/tests/end_to_end/postgres/faults.sh" partition:primary freeze-node:primary
