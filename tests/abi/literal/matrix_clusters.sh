#!/bin/sh
# matrix_clusters.sh - as matrix.sh, for the clusters of cases.sh
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/abi/literal/cases.sh"

restores_postgres=yes
try_on_each_abi consensus swarmed postgres
