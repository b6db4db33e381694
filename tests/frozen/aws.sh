#!/bin/sh
# aws.sh - a deployment of each release on the simulator of AWS keeps its behaviour
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/frozen/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"

cloud_machines "$@"
refuse_logins # these machines have no sshd
start_aws
replay aws "$@"
