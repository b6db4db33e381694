#!/bin/sh
# cloud.sh - the server is brought to a node of a simulated cloud, and the old routes answer where it can't be
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
. "$srcdir/tests/end_to_end/lib/server.sh"

aws_machines
refuse_logins # these machines have no sshd
start_aws
cloud_seen_as 203.0.113.1

cd "$test_dir" || exit 1
echo "{topology: standalone, provider: aws, config: {region: $cloud_region, update: {watch_s: 0}}}" >one.yaml
stands_in() {
    connect one
    [ "$(plainly /healthz 2>/dev/null)" = '{"status":"ok"}' ] && memories status one 2>&1 | finds 'the server program is not installed'
}

echo "until it has arrived"
expect 0 "$cloud_program" deploy one.yaml --name one --no-wait # nothing goes on in the background
wait_until 120 stands_in
contains "$(plainly /v1/info)" '"node":"node1","role":"standalone"'

echo "a program for another processor"
mkdir other
cp "$MEMORIES_IMAGE_DIR/memories-server" other
case $(uname -m) in x86_64) machine='\267' ;; *) machine='\076' ;; esac
# shellcheck disable=SC2059 # an octal escape
printf "$machine" | dd of=other/memories-server bs=1 seek=18 conv=notrunc 2>/dev/null
expect 0 env "MEMORIES_IMAGE_DIR=$test_dir/other" memories start one
contains "$err" "could not be sent to node1, which answers only /healthz and /v1/info"
contains "$err" "is built for another CPU architecture"
contains "$out" ": degraded"
stands_in || fail "nothing stands in"
for verb in show status; do
    expect 0 memories $verb one
    contains "$out" "Status: degraded"
done
memories list | finds degraded
expect 0 env "MEMORIES_IMAGE_DIR=$test_dir/other" memories rotate one

echo "a server that is not installed"
expect 0 env "MEMORIES_IMAGE_DIR=$test_dir/none" memories start one
contains "$err" "lacks the package memories-server"

echo "the real one from the directory of the node's processor, with a certificate for the public address"
mkdir other/x86_64
cp "$MEMORIES_IMAGE_DIR/memories-server" other/x86_64
expect 0 env "MEMORIES_IMAGE_DIR=$test_dir/other" memories start one
contains "$out" ": running"
connect one
remember hail 'Hail on the maize'
contains "$(plainly /v1/info)" '"node":"node1","role":"standalone"'
cloud_hides "$MEMORIES_SERVER_TOKEN" "$(printf %s "$MEMORIES_SERVER_TOKEN" | sha256sum | cut -d ' ' -f 1)"
case $(url=http://${MEMORIES_SERVER_URL#https://} call GET /v1/memories/hail) in
40[0-3] | 426) contains "$(cat answer)" https ;;
*) fail "a token was taken in the clear" ;;
esac

echo "a token changes nothing at the cloud"
aws_forget
expect 0 memories update one --set 'server.gateway.tokens=[{name: agent}]'
aws_is '[call for call in calls if not call.startswith(("Describe", "Get", "List"))]' '[]'
connect one
equal "$(token=$MEMORIES_SERVER_TOKEN_AGENT call GET /v1/memories/hail)" 200

echo "an update that can't revoke a token fails; a start that reaches no receiver does not"
close_receiver() {
    echo 'table ip closed { chain out { type filter hook output priority 0; tcp dport 8437 reject with tcp reset; }; }' |
        nft -f -
}
close_receiver
expect 0 memories start one
contains "$err" "could not be sent to node1, which keeps running with its current files"
expect_timeout "waiting for the file receiver on node1" memories update one --set 'server.gateway.tokens=[]' --no-rollback
nft delete table ip closed
expect 0 memories resume one
equal "$(token=$MEMORIES_SERVER_TOKEN_AGENT call GET /v1/memories/hail)" 401

echo "so does a roll-back"
expect 0 memories update one --set 'server.gateway.tokens=[{name: agent}]'
connect one
close_receiver
memories rollback one --timeout 3 2>err && fail "the roll-back counts as done"
nft delete table ip closed
expect 0 memories resume one
equal "$(token=$MEMORIES_SERVER_TOKEN_AGENT call GET /v1/memories/hail)" 401

echo "and an update whose record does not know that the server has arrived"
expect 0 memories update one --set 'server.gateway.tokens=[{name: agent}]'
connect one
python3 - "$MEMORIES_STATE_DIR/memories.db" <<'END' || fail "can't change the record"
import sqlite3, sys
with sqlite3.connect(sys.argv[1]) as store:
    assert store.execute("UPDATE deployments SET membership = json_remove(membership, '$.server_arrived')"
                         " WHERE json_extract(membership, '$.server_arrived')").rowcount == 1
END
close_receiver
memories update one --set 'server.gateway.tokens=[]' --timeout 3 --no-rollback 2>err && fail "the update counts as done"
nft delete table ip closed
expect 0 memories resume one
equal "$(token=$MEMORIES_SERVER_TOKEN_AGENT call GET /v1/memories/hail)" 401

echo "a server that does not start is replaced by the one that did"
write_site weak.example rsa:512
"$cloud_program" update one --set server.gateway.certificate=secret:site --secret site=site.pem 2>err &
updating=$!
wait_until 120 grep -q 'start memories-server on node1' err
kill "$updating"
wait "$updating" && fail "the update counts as done"
expect 0 memories rollback one --timeout 120
recalls maize hail

echo "another address, and another authority"
former=$MEMORIES_SERVER_URL
expect 0 memories stop one
expect 0 memories start one
connect one
[ "$MEMORIES_SERVER_URL" != "$former" ] || fail "the simulator has kept the address"
recalls maize hail
expect 0 memories rotate one --ca
connect one
recalls maize hail
expect 0 memories delete one
aws_is state '{}'
