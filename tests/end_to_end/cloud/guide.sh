#!/bin/sh
# guide.sh - the configuration in docs/operating/cloud.md works on the simulator of AWS, and the state directory moves as in docs/operating/team.md
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
. "$srcdir/tests/end_to_end/lib/guide.sh"

aws_machines
refuse_logins # these machines have no sshd
start_aws
mkdir "$test_dir/work"
follow_guide docs/operating/cloud.md 0
equal "$(memories validate notes.yaml)" "notes.yaml: valid (standalone on aws)"
expect 0 memories plan notes.yaml
expect 0 memories deploy notes.yaml
tar -C "$MEMORIES_STATE_DIR" -cf state.tar .
rm -r "$MEMORIES_STATE_DIR"
mkdir -m 700 state
tar -C state --no-same-owner -xf state.tar
MEMORIES_STATE_DIR=$PWD/state
expect 0 memories plan notes notes.yaml --detailed-exitcode
expect 0 memories update notes --set 'server.gateway.tokens=[{name: ann}]' --set update.watch_s=0
expect 0 memories env notes
contains "$out" "MEMORIES_SERVER_TOKEN_ANN="
contains "$out" "$MEMORIES_STATE_DIR/secrets/"
gone notes
