#!/bin/sh
# refusals.sh - Azure refuses each call of a life in turn: the deployment comes back, or is deleted whole
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/azure.sh"

cloud_alone "$@"
use_azure http://simulator
export MEMORIES_CONSISTENT_AFTER_S=2
cloud_refusals azure "$@"
