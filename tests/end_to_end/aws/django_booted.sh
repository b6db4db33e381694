#!/bin/sh
# django_booted.sh - examples/django on AWS keeps its data through an update, a larger disk, a lost machine and a restore
# shellcheck disable=SC2119 # no function here takes the arguments of the test
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
. "$srcdir/tests/end_to_end/lib/cloud_django.sh"
. "$srcdir/tests/end_to_end/lib/packages.sh"

cloud_booted_machines
start_aws
use_chosen_installation
terminate_machine() { cloud_steer terminate "[\"$(machine_of)\"]"; }
django_lives
