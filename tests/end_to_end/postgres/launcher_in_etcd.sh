#!/bin/sh
# launcher_in_etcd.sh - with the defaults 1.0, a cluster on AWS gets its launcher without port 8437
. "${srcdir:-.}/tests/assert.sh"
sh "${srcdir:-.}/tests/end_to_end/postgres/shipped.sh" 1.0
