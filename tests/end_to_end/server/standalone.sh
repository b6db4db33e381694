#!/bin/sh
# standalone.sh - the default deployment on this machine: its tokens, certificates and backups
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/server.sh"

cd "$test_dir" || exit 1
echo '{topology: standalone, provider: local, config: {update: {watch_s: 0}}}' >one.yaml
with_gateway() { expect "$1" memories update one --set "server={gateway: $2}"; }

echo "the first token works at once, and the old routes without one"
expect 0 memories deploy one.yaml --name one --trace-plugin local --trace-plugin standalone --trace-file trace
connect one
first=$MEMORIES_SERVER_TOKEN
remember hail 'Hail; a third of the maize is down'
recalls 'what happened to the maize?' hail
equal "$(plainly /healthz)" '{"status":"ok"}'
equal "$(plainly /)" '{"error":"not found"}'
equal "$(token=wrong call GET /v1/memories/hail)" 401
expect 0 memories plan --deployment one --json
contains "$out" '"operations":[]'
expect 0 memories status one --json
case $out in *warnings* | *"$first"*) fail "a warning, or the token: $out" ;; esac
lacks -rF "$first" trace "$MEMORIES_STATE_DIR"/memories* "$MEMORIES_STATE_DIR/local" || fail "these have the token"

echo "the server follows its node's limit of memory, and status tells of a kill by the kernel"
group=/sys/fs/cgroup/memory/$(cut -d ' ' -f 3 "$(find "$MEMORIES_STATE_DIR/local" -path '*/node1/lock')")
has_budget() { [ "$(call GET /metrics)" = 200 ] && grep -qx "memories_memory_budget_bytes $1" "$test_dir/answer"; }
server_pid() {
    while read -r pid; do
        if grep -qsx memories-server "/proc/$pid/comm"; then echo "$pid"; fi
    done <"$group/cgroup.procs"
}
exhaust_memory() {
    # shellcheck disable=SC2016 # for the inner shell
    expect 137 sh -c 'echo $$ >"$0" && exec python3 -c "b\" \" * 600_000_000"' "$group/cgroup.procs"
}
# delay_end PID: holds the process for eight seconds when it is killed, by PTRACE_SEIZE with PTRACE_O_TRACEEXIT.
delay_end() {
    python3 -c 'import ctypes, os, sys, time
assert ctypes.CDLL(None).ptrace(0x4206, int(sys.argv[1]), None, ctypes.c_void_p(0x40)) == 0
os.waitpid(int(sys.argv[1]), 0)
time.sleep(8)' "$1"
}
if [ -w "$group/memory.limit_in_bytes" ]; then
    echo 0 >"$group/memory.swappiness"
    echo 512M >"$group/memory.limit_in_bytes"
    wait_until 10 has_budget 536870912

    exhaust_memory
    sleep 8 # nothing shows that the kill of this other process has expired
    killed=$(server_pid)
    kill -9 "$killed"
    wait_until 30 test ! -e "/proc/$killed"
    wait_until 30 has_budget 536870912
    expect 0 memories status one
    case $out$err in *"lack of memory"*) fail "an ordinary kill is blamed on memory: $out$err" ;; esac

    echo 1000 >"/proc/$(server_pid)/oom_score_adj"
    exhaust_memory
    wait_until 30 has_budget 536870912
    expect 0 memories status one
    contains "$out$err" "node1: the kernel has killed a process of memories-server for lack of memory"

    echo "also if the killed process is slow to end"
    killed=$(server_pid)
    echo 1000 >"/proc/$killed/oom_score_adj"
    delay_end "$killed" &
    delayer=$!
    wait_until 10 grep -q '^TracerPid:.[1-9]' "/proc/$killed/status"
    exhaust_memory
    wait $delayer
    wait_until 30 test ! -e "/proc/$killed"
    wait_until 30 has_budget 536870912
    # `status` has only the minute of the last kill
    equal "$(grep -rIh "the kernel has killed service" "$MEMORIES_STATE_DIR/local" | wc -l)" 2
    echo -1 >"$group/memory.limit_in_bytes"
else
    skip_part "the node has no memory cgroup of version 1"
fi

echo "tokens come and go"
own=$(printf made-by-myself | sha256sum | cut -d ' ' -f 1)
with_gateway 0 "{tokens: [{name: field-app, right: write, space: ann}, {sha256: '$own'}]}"
connect one
equal "$MEMORIES_SERVER_TOKEN" "$first"
ann=$MEMORIES_SERVER_TOKEN_FIELD_APP
equal "$(token=$ann call GET /v1/memories/hail)" 404
equal "$(token=$ann call PUT /v1/memories/hail '{"text": "of another space"}')" 201
equal "$(token=made-by-myself call GET /v1/memories/hail)" 200
equal "$(token=made-by-myself call DELETE /v1/memories/hail)" 403
with_gateway 3 '{first_token: false}'
contains "$err" "no token that clients can use"
with_gateway 3 '{tokens: [{name: twice}, {name: twice}]}'
contains "$err" "has the same name"
with_gateway 3 '{tokens: [{name: Ann}]}'
contains "$err" "lowercase letters, digits and hyphens"
with_gateway 3 '{certificate: site.pem}'
contains "$err" "--secret NAME=FILE"

echo "an update that fails revokes nothing"
write_site weak.example rsa:512
expect 1 memories update one --set 'server={gateway: {certificate: "secret:site"}}' --secret site=site.pem
equal "$(token=$ann call GET /v1/memories/hail)" 200

echo "the user's certificate is for its names, and the deployment's for the address"
mv site.key other.key
write_site notes.example ec -pkeyopt ec_paramgen_curve:P-256
cat site.crt other.key >mixed.pem
for wrong in 'site.key no certificate' 'site.crt no private key' 'mixed.pem does not match'; do
    expect 3 memories update one --set 'server={gateway: {certificate: "secret:site"}}' --secret "site=${wrong%% *}"
    contains "$err" "${wrong#* }"
done
expect 0 memories update one --set 'server={gateway: {certificate: "secret:site"}}' --secret site=site.pem
equal "$(curl -sS --noproxy '*' --cacert site.crt --connect-to "notes.example:8000:${MEMORIES_SERVER_URL#https://}" \
    https://notes.example:8000/healthz)" '{"status":"ok"}'
equal "$(token=$ann call GET /v1/memories/hail)" 401
with_gateway 0 '{tokens: [{name: field-app}]}'
connect one
[ "$MEMORIES_SERVER_TOKEN_FIELD_APP" != "$ann" ] || fail "a revoked token has come back"

echo "env tells how to start the bridge for MCP"
contains "$(memories env one)" "\"args\": [\"--deployment\", \"$MEMORIES_DEPLOYMENT\", \"--state-dir\", \"/"
mkfifo requests answers
"$builddir/server/memories-mcp" --deployment one --token-name field-app <requests >answers &
bridge=$!
exec 8>requests 9<answers
bridge_recalls() {
    echo '{"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": "recall"}}' >&8
    read -r answer <&9
    contains "$answer" "$1"
}
bridge_recalls maize

echo "a token is revoked while the deployment is stopped, too; the bridge finds the new one"
ann=$MEMORIES_SERVER_TOKEN_FIELD_APP
expect 0 memories stop one
bridge_recalls 'memories start one'
contains "$(echo '{"jsonrpc": "2.0", "id": 1, "method": "tools/list"}' | "$builddir/server/memories-mcp" --deployment one)" inputSchema
expect 1 "$builddir/server/memories-mcp" --deployment none </dev/null
with_gateway 0 '{tokens: []}'
with_gateway 0 '{tokens: [{name: field-app}]}'
expect 0 memories start one
connect one
equal "$(token=$ann call GET /v1/memories/hail)" 401
equal "$(token=$MEMORIES_SERVER_TOKEN_FIELD_APP call GET /v1/memories/hail)" 200
bridge_recalls maize

echo "a backup stops nothing"
pid_of() { pgrep -of "memories-server .*--deployment $MEMORIES_DEPLOYMENT"; }
before=$(pid_of)
expect 0 memories backup one one.backup
case $err in *warning*) fail "$err" ;; esac
equal "$(pid_of)" "$before"
equal "$(memories exec one -- ls)" notes
remember frost 'Frost on the maize'
expect 0 memories restore one one.backup --yes
recalls maize hail

echo "without its notes the server begins no store, until they are given up"
data=$(memories exec one -- pwd)
expect 0 memories stop one
find "$data" -mindepth 1 -delete
expect 0 memories start one
equal "$(call PUT /v1/memories/frost '{"text": "Frost"}')" 503
expect 0 memories status one
contains "$out" "Status: degraded"
expect 0 memories heal one --allow-data-loss
recalls maize ''
expect 0 memories restore one one.backup --yes

echo "a new authority keeps notes and tokens"
expect 0 memories rotate one --ca
connect one
equal "$MEMORIES_SERVER_TOKEN" "$first"
recalls maize hail
bridge_recalls maize
expect 0 memories delete one

echo "the bridge finds a server that is deployed again; as root, at another address"
expect 0 memories deploy one.yaml --from one.backup --name one --set isolation=process --set 'server={gateway: {tokens: [{name: field-app}]}}'
connect one
bridge_recalls maize
exec 8>&- 9<&-
wait "$bridge"
expect 0 memories delete one

echo "another machine needs no key for the notes, and has its own token"
rm -r "$MEMORIES_STATE_DIR"
expect 0 memories deploy one.yaml --from one.backup --name two --set isolation=process
connect two
[ "$MEMORIES_SERVER_TOKEN" != "$first" ] || fail "the same token"
recalls maize hail

echo "the backup of a server without notes does not replace one with notes"
expect 0 memories heal two --node node1 --allow-data-loss
connect two
recalls maize ''
expect 1 memories backup two one.backup
contains "$err" "has no data"
expect 0 memories delete two

echo "without HAProxy the old routes answer"
hidden="mount --bind /dev/null $(command -v haproxy)"
if unshare -m sh -c "$hidden" 2>/dev/null; then
    expect 0 unshare -m sh -c "$hidden && exec memories deploy one.yaml --name bare --set isolation=process"
    contains "$err" "node1 stores no notes, and serves only /healthz and /v1/info: "
    connect bare
    equal "$(plainly /healthz)" '{"status":"ok"}'
    expect 0 memories status bare
    contains "$out" "Status: running"
    contains "$out$err" haproxy
else
    skip_part "HAProxy can't be hidden without root"
fi
