#!/bin/sh
# register.sh - a secret stays out of logs, traces and bundles after a rollback or a deletion, and in other encodings
# shellcheck disable=SC2016 # for the node's shell
. "${srcdir:-.}/tests/env.sh"
for program in python3 jq openssl ssh-keygen; do command -v $program >/dev/null || skip "$program is not installed"; done
. "$srcdir/tests/end_to_end/lib/application.sh"

shipped() { (cd "$(data)/../config/app/" && echo *); }
# logs_hide LABEL - the logs have a line with this label, but no secret
logs_hide() {
    expect 0 memories logs a
    contains "$out" "$1 (secret)"
    echo "$out" | lacks hush
}

echo "a secret's file is left out in other encodings, but not its public key, another key or source code"
echo hush-first >first
openssl genpkey -quiet -algorithm RSA -pkeyopt rsa_keygen_bits:1024 -out rsa.pem
openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out ec.pem
openssl genpkey -algorithm ED25519 -out ed.pem
for key in rsa ec ed; do openssl pkey -in $key.pem -outform DER -out app/$key.der; done
for key in rsa ec; do
    openssl pkey -in $key.pem -traditional -out app/$key.traditional
    cp $key.pem app/$key.openssh
    ssh-keygen -q -p -N '' -f app/$key.openssh >/dev/null
done
printf '{"kty": "OKP", "d": "%s"}' "$(tail -c 32 app/ed.der | base64 | tr +/ -_ | tr -d =)" >app/ed.jwk
base64 app/ec.traditional >app/ec.base64
base64 first >app/first.base64
od -An -v -tx1 first >app/first.hex
openssl pkey -in rsa.pem -pubout -out app/public.pem
openssl genpkey -algorithm ED25519 -out app/other.pem
echo "KEY = '''$(cat ed.pem)'''" >app/code.py
configure 'environment: {KEY: "secret:key", RSA: "secret:rsa", EC: "secret:ec", ED: "secret:ed"}' \
    'command: echo "start $KEY"; exec sleep 600'
expect 0 memories deploy a.yaml --secret key=first --secret rsa=rsa.pem --secret ec=ec.pem --secret ed=ed.pem
equal "$(shipped)" "code.py other.pem public.pem"

echo "the secret of an update that was rolled back is hidden, also from a reader who began before it"
memories logs a --follow >followed &
follower=$!
end_follower() { kill $follower 2>/dev/null || :; }
at_exit end_follower
wait_until 30 grep -q start followed
echo hush-second >app/second
expect 1 memories update a a.yaml --secret key=app/second --set 'workload.release=echo "release $KEY"; false'
equal "$(memories show a --reveal key)" hush-first
logs_hide release
wait_until 30 grep -q 'release (secret)' followed
lacks hush <followed
end_follower
wait $follower || :

echo "the store has it encrypted, and the next update leaves its file out"
cat "$MEMORIES_STATE_DIR"/memories.db* | lacks hush
expect 0 memories update a a.yaml
equal "$(shipped)" "code.py other.pem public.pem"

echo "so it does after a command that was refused"
echo hush-refused >app/refused
expect 3 memories update a a.yaml --secret key=app/refused --set workload.nonsense=1
expect 0 memories update a a.yaml
equal "$(shipped)" "code.py other.pem public.pem"

echo "a trace hides a secret in any field"
memories show a --json | jq -er .deployment_id >id
expect 0 memories update a --secret key=id
expect 0 memories status a --trace-plugin local --trace-plugin standalone --trace-file trace
jq -r '.deployment // empty' trace | finds '(secret)'
# A provider is opened before the record is read, and reaches no node then.
jq -c 'select(.slot != "open")' trace | lacks "$(cat id)"

echo "a damaged row stops only the logs, and the error has the remedy"
sql() { python3 -c 'import sqlite3, sys; sqlite3.connect(sys.argv[1]).executescript(sys.argv[2])' "$MEMORIES_STATE_DIR/memories.db" "$1"; }
echo '{name: a, topology: standalone, config: {isolation: process, workload: {directory: app, command: [sleep, "600"]}}}' >plain.yaml
sql "INSERT INTO files SELECT id, 'register/0', x'00' FROM deployments"
expect 0 memories validate plain.yaml
contains "$err" damaged
expect 0 memories update a a.yaml --set workload.environment.CHANGED=yes
equal "$(shipped)" "code.py other.pem public.pem"
expect 1 memories logs a
sql "$(echo "$err" | tr -s ' \n' ' ' | grep -o 'DELETE[^"]*')"
logs_hide release

echo "another deployment's damaged record is reported, and its secrets' files are still left out"
sql "CREATE TABLE saved AS SELECT result FROM deployments; UPDATE deployments SET result = '{'"
expect 0 memories validate plain.yaml
contains "$err" "may fail to detect files that contain secrets"
contains "$err" first.hex
sql "UPDATE deployments SET result = (SELECT result FROM saved)"

echo "the files are left out after a deletion, a first deployment that failed, and the loss of the store"
rm "$MEMORIES_STATE_DIR/fingerprints" app/refused # as if an earlier release had deployed it
expect 0 memories delete a --yes
echo hush-failed >app/failed
printf '\nc 11 cut' >>"$MEMORIES_STATE_DIR/fingerprints"
expect 1 memories deploy plain.yaml --secret key=app/failed --set workload.environment.KEY=secret:key --set 'workload.release=exit 1'
rm "$MEMORIES_STATE_DIR"/memories.db*
expect 0 memories deploy plain.yaml
equal "$(shipped)" "code.py other.pem public.pem"
lacks hush <"$MEMORIES_STATE_DIR/fingerprints"

echo "after a recovery without fingerprints, the packer and the logs warn of previous secrets"
id=$(memories show a --json | jq -er .deployment_id)
rm "$MEMORIES_STATE_DIR"/memories.db* "$MEMORIES_STATE_DIR/fingerprints" app/*
echo hush-previous >app/previous
echo KEY=hush-variable >app/.env
echo python-3.11.2 >app/runtime.txt
configure 'environment: {KEY: "secret:key"}' 'command: [sleep, "600"]'
expect 0 memories recover "$id" a.yaml --secret key=first
expect 0 memories update a a.yaml
contains "$err" "or an upgrade: previous;"
echo '!/previous' >app/.memoriesignore
expect 0 memories plan a a.yaml
echo "$err" | lacks "recovery or an upgrade"
expect 0 memories logs a
contains "$err" "before the recovery"
