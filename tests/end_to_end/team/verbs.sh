#!/bin/sh
# verbs.sh - what `memories state` refuses; and push, pull and rekey are finished after a kill at each of their writes
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
. "$srcdir/tests/end_to_end/lib/bucket.sh"
command -v jq >/dev/null || skip "jq is not installed"

cloud_alone
start_aws
start_bucket
cd "$test_dir" || exit 1
place=s3://bucket/team
echo first words >first
echo second words >second

bob() { memories --state-dir bob "$@"; }
# shared COMMAND: true, false, or nothing if that machine does not have the deployment.
shared() { "$1" state --json | jq '.deployments[].shared'; }
history() { "$1" show shop --audit --json | jq -c '[.. | objects | select(.event == "stopped" or .token? and .operation?) | del(.sequence)]'; }
deploy_stopped() {
    expect 0 "$cloud_program" deploy --no-wait --name shop shop.yaml
    expect 0 memories stop shop
}

aws_config shop ""
deploy_stopped
before=$(history memories)
contains "$before" stopped

echo "init and join"
expect 1 memories state push shop
contains "$err" "has not joined a shared state"
expect 4 bob state join $place --passphrase-file first
bucket_set '{"ignores_conditions": true}'
expect 1 memories state init $place --passphrase-file first
prints_nothing find "$bucket_objects" -type f
bucket_set '{"ignores_conditions": false}'
expect 0 memories state init $place --passphrase-file first
contains "$err" "may guess it"
expect 1 memories state init $place-2 --passphrase-file first
contains "$err" "has already joined the shared state $place"
expect 1 bob state init $place --passphrase-file second
contains "$err" "memories state join"
bucket_forget
expect 1 bob state join $place --passphrase-file second
contains "$err" "is wrong"
equal "$(bucket_count create)" 0
test ! -e bob/shared
expect 0 bob state join $place --passphrase-file first
expect 1 grep -r "first words" bob

echo "a job's variables, as a CI hands them over"
with_passphrase() { MEMORIES_STATE=$place MEMORIES_STATE_PASSPHRASE=$1 memories --state-dir runner list; }
expect 1 with_passphrase ""
contains "$err" "needs its passphrase"
expect 0 with_passphrase "$(printf '\357\273\277first words\r')"
expect 2 env MEMORIES_STATE_PASSPHRASE="$(printf '\357\273\277words')" memories --state-dir runner state init $place-2
contains "$err" "byte order mark"
expect 3 env MEMORIES_STATE= MEMORIES_STATE_PASSPHRASE=words "$cloud_program" --state-dir runner deploy --no-wait shop.yaml
contains "$err" "but no address"
aws_is 'len(state["instance"])' 1

# These run `memories state ARGUMENT…`, and kill it at the Nth such point. $was_killed is empty if it had fewer.
stride=2 # only the points after commits
if is_exhaustive; then stride=1; fi
at_commit() {
    point=$1 ended=0
    shift
    MEMORIES_CRASH_AT=$((point * stride)) "$cloud_program" state "$@" >log 2>&1 || ended=$?
    judge_end
}
is_held_or_over() { [ "$(bucket_look held)" -gt 0 ] || ! kill -0 "$1" 2>/dev/null; }
at_creation() {
    bucket_faults '{"action": "create", "key": "'"${held_key:-}"'", "kind": "hold", "from": '"$1"'}'
    shift
    "$cloud_program" state "$@" >log 2>&1 &
    process=$! ended=0
    wait_until 60 is_held_or_over $process
    kill -KILL $process 2>/dev/null || :
    wait $process || ended=$?
    bucket_faults
    judge_end
}
judge_end() {
    case $ended in
    0) was_killed= ;;
    137) was_killed=yes ;;
    *) fail "exit code $ended: $(cat log)" ;;
    esac
}

# move HOW N VERB
move() {
    "$@" shop
    [ -z "$was_killed" ] || kills=$((kills + 1))
    if [ "$(shared memories)-$(shared bob)" = false-true ]; then
        twice=$((twice + 1))
        expect 1 memories delete shop
        contains "$err" "memories state $3 "
    fi
    expect 0 memories state "$3" shop
}

echo "push and pull"
for how in at_commit at_creation; do
    kills=0 twice=0 former=-1 n=0
    while [ $kills -gt $former ]; do
        former=$kills n=$((n + 1))
        move $how $n push
        equal "$(shared memories) $(history bob)" "true $before"
        move $how $n pull
        equal "$(shared bob) $(history memories)" " $before"
    done
    echo "$how: $kills kills, after $twice of which both stores had it"
    test $twice -gt 0
done

echo "a colleague pulls what was half pushed"
held_key=catalog/
at_creation 1 push shop
held_key=
expect 0 bob state pull shop
expect 0 memories state push shop
equal "$(shared memories)-$(shared bob)" -false
expect 0 bob state push shop

echo "and what was half pulled"
n=0
while [ "$(shared memories)" = true ]; do
    n=$((n + 1))
    at_commit $n pull shop
done
expect 0 bob state pull shop
expect 4 memories state pull shop
contains "$err" "somebody else has pulled"
equal "$(shared memories)-$(shared bob)" -false

echo "the name of what was pulled stays reserved"
expect 1 "$cloud_program" deploy --no-wait --name shop shop.yaml
contains "$err" "may still be running"
aws_is 'len(state["instance"])' 1
expect 0 memories state forget "$(bob state --json | jq -r '.deployments[].id')"

echo "a push that the bucket denies leaves it usable"
bucket_faults '{"action": "create", "kind": "error", "status": 403, "code": "AccessDenied"}'
expect 1 bob state push shop
expect 0 bob stop shop

echo "a name that is taken on the other side"
deploy_stopped
expect 1 bob state push shop
contains "$err" "$place already has a deployment shop"
expect 1 bob state pull "$(memories state --json | jq -r '.deployments[].id')"
contains "$err" "bob already has a deployment shop"
expect 0 bob delete shop

echo "rekey"
was_killed=yes n=0
while [ -n "$was_killed" ]; do
    n=$((n ? n + stride : 1))
    echo "words $n" >new
    find "$bucket_objects" -type f >objects
    at_creation $n rekey --passphrase-file new
    expect 0 memories state rekey --passphrase-file new
    find "$bucket_objects" -type f | lacks -Fxf objects
done
test $n -gt 1
expect 1 bob show shop
contains "$err" "memories state join"
expect 1 bob state join $place --passphrase-file first
expect 0 bob state join $place --passphrase-file new
expect 0 bob delete shop

echo "a job's work continues in the background"
job() { MEMORIES_STATE=$place MEMORIES_STATE_PASSPHRASE=$(cat new) memories --state-dir job "$@"; }
deploy_stopped
expect 0 job delete shop --no-wait
expect 0 job wait shop --for status=deleted --timeout 2m
aws_is state '{}'
