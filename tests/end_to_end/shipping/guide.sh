#!/bin/sh
# guide.sh - docs/your-application.md does what it says, on this machine and on the simulator of AWS
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
. "$srcdir/tests/end_to_end/lib/guide.sh"
. "$srcdir/tests/end_to_end/lib/django.sh"
command -v curl >/dev/null || skip "curl is not installed"

aws_machines
refuse_logins # these machines have no sshd
start_aws
copy_django "$test_dir/work"
follow_guide docs/your-application.md 25
equal "$(memories list --json)" '[]'
aws_is state '{}'
equal "$(find "$MEMORIES_STATE_DIR/bundles" -type f -size +0)" ''
