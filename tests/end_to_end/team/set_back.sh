#!/bin/sh
# set_back.sh - a machine without a cache learns from the node that the shared state was set back
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"

aws_machines
refuse_logins # these machines have no sshd
start_aws
cd "$test_dir" || exit 1

mkdir app
echo hello >app/index.html
cat >site.yaml <<END
name: site
topology: standalone
provider: aws
config:
  region: $cloud_region
  network: {operators: [203.0.113.1/32]}
  update: {watch_s: 0}
  workload:
    directory: app
    command: echo "\$WORD" >word; exec python3 -m http.server 8080
    environment: {WORD: "secret:word"}
    ports: [8080]
    health: {path: /word}
END
printf leaked-word >leaked
printf rotated-word >rotated

job() {
    rm -rf job
    MEMORIES_STATE=$test_dir/place MEMORIES_STATE_PASSPHRASE="some words" memories --state-dir job "$@"
}
serves() (
    eval "$(job env site)"
    equal "$(curl -sS -m 5 "$MEMORIES_ENDPOINT/word")" "$1"
)
rotate_and_set_back() {
    cp -a place earlier
    expect 0 job update site --secret word=rotated
    echo "$err" | lacks "is older than"
    rm -r place
    mv earlier place
}
expect 0 job state init "$test_dir/place"
expect 0 job deploy site.yaml --secret word=leaked

echo "earlier defaults warn"
rotate_and_set_back
expect 0 job update site --set defaults=1.2
contains "$err" "is older than the state that its nodes last received"

echo "newer ones refuse, also when the job is repeated"
rotate_and_set_back
for _ in 1 2; do
    expect 1 job update site --set workload.environment.MORE=yes
    contains "$err" "--allow-downgrade"
done
serves rotated-word

expect 0 job update site --allow-downgrade
serves leaked-word

echo "a node that was off during the update checks the shipment"
rotate_and_set_back
expect 0 job stop site
expect 0 job update site --set workload.environment.MORE=one
expect 0 job update site --set workload.environment.MORE=two
expect 1 job start site
contains "$err" "is older than what this node has received"
expect 0 job update site --allow-downgrade --secret word=rotated

echo "an older state can be accepted while the node is off, but only once"
rotate_and_set_back
expect 0 job stop site
expect 0 job update site --allow-downgrade
expect 0 job start site
rotate_and_set_back
expect 1 job update site
expect 0 job update site --allow-downgrade

echo "the same is no alarm with the current state"
expect 0 job stop site
expect 0 job update site --set workload.environment.MORE=three
expect 0 job start site
expect 0 job update site --set workload.environment.MORE=four
serves rotated-word
expect 0 job delete site --yes
