#!/bin/sh
# containers_booted.sh - a Dockerfile and a ready image in containers on Debian 13, as on AWS
# shellcheck disable=SC2119 # no function here takes the arguments of the test
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"

cloud_booted_machines
start_aws
cloud_seen_as 203.0.113.1
. "$srcdir/tests/end_to_end/lib/application.sh"
. "$srcdir/tests/end_to_end/lib/images.sh"
need_containers
provider=aws provider_keys="region: $cloud_region"

. "$srcdir/tests/end_to_end/lib/containers.sh"
