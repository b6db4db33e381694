#!/bin/sh
# refusals.sh - AWS refuses each call of a life in turn: the deployment comes back, or is deleted whole
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"

cloud_alone "$@"
use_aws http://simulator
export MEMORIES_CONSISTENT_AFTER_S=2
cloud_refusals aws "$@"
