#!/bin/sh
# live_postgres.sh - the topology postgres passes check --live, which takes as long as for the other three
set -- postgres
. "$srcdir/tests/kit/live_own.sh"
