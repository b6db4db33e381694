#!/bin/sh
# call.sh - memories-plugin call runs one slot of a shared object or a program, with defaults for its request
. "$srcdir/tests/env.sh"
[ -x /usr/bin/python3 ] || skip "python3 is not installed"
cd "$test_dir"
mkdir -m 700 plugins temporary
export TMPDIR="$test_dir/temporary"
exec </dev/null
sheet=plugins/provider-sheet.exec
fake=$builddir/tests/plugins/.libs/provider-fake.so
install -m 755 "$srcdir/examples/plugins/provider-sheet.exec" plugins

# is EXPRESSION VALUE - of the last output, which is `d`
is() { equal "$(printf '%s' "$out" | python3 -c "import json, sys; d = json.load(sys.stdin); print($1)")" "$2"; }
states() { is '*(a["key"] + "=" + a["state"] for a in d["answers"])' "$1"; }

echo "documents"
expect 0 memories-plugin call $sheet describe
is 'd["summary"]' 'machines that are files'
expect 0 memories-plugin call $sheet prepare
equal "$out" '{"choices":{"nodes":{"node1":{"address":"192.0.2.1"}}}}'
expect 0 memories-plugin call $sheet lower --request '{"choices": {"nodes": {"node1": {"address": "192.0.2.77"}}}}'
is 'd["resources"][0]["inputs"]["address"]' 192.0.2.77
memories-plugin call $sheet prepare --print-request | sed s/node1/edited/g >request.json
out=$(memories-plugin call $sheet prepare <request.json)
is '*d["choices"]["nodes"]' edited
expect 0 memories-plugin call $sheet lower --config "$srcdir/examples/consensus.yaml"
is '*(r["node"] for r in d["resources"])' 'node1 node2 node3'

echo "a machine's life, one call at a time"
expect 0 memories-plugin call $sheet create --state-dir state --print-request
is 'd["operations"][0]["type"]' sheet.machine
[ ! -e state/sheet ] || fail "--print-request has created a machine"
expect 0 memories-plugin call $sheet create --state-dir state
states node/node1=ready
equal "$err" 'operation 0: 1 files'
expect 0 memories-plugin call $sheet power --state-dir state -r '{"operations": [{"key": "node/node1", "power_on": false}]}'
expect 0 memories-plugin call $sheet read --state-dir state
states node/node1=stopped
expect 0 memories-plugin call $sheet read --state-dir state -r '{"deployment": "another"}'
states node/node1=absent
expect 0 memories-plugin call $sheet discover --state-dir state
is 'len(d["resources"])' 1
expect 0 memories-plugin call $sheet destroy --state-dir state
prints_nothing ls state/sheet
expect 1 memories-plugin call $sheet power --state-dir state
contains "$err" '(slot) power needs the outputs of the resource node/node1, but that resource does not exist'

echo "a node keeps its address from run to run"
expect 0 memories-plugin call $sheet lower --state-dir state -r '{"spec": {"nodes": [{"name": "new", "bootstrap": {}}, {"name": "node1", "bootstrap": {}}]}}'
is '*(r["inputs"]["address"] for r in d["resources"])' '192.0.2.2 192.0.2.1'

echo "a shared object, whose machine refers to its network"
expect 1 memories-plugin call "$fake" create -r '{"operations": [{"key": "node/node1"}]}'
contains "$err" 'the inputs of node/node1 refer to the resource network'
expect 0 memories-plugin call "$fake" create --state-dir state
states 'network=ready node/node1=ready'
expect 0 memories-plugin call "$fake" update --state-dir state --print-request
is 'd["operations"][1]["inputs"]["network"] == d["operations"][0]["outputs"]["id"]' True
expect 0 memories-plugin call "$fake" power --state-dir state
states node/node1=ready
expect 0 memories-plugin call "$fake" logs --state-dir state
contains "$out" node1
expect 0 memories-plugin call "$fake" metrics --state-dir state
is 'd["metrics"]["cpu_utilization"][0]["node"]' node1
expect 0 memories-plugin call "$fake" destroy --state-dir state
states 'node/node1=absent network=absent'
echo 'config: {fake: {fail: [{operation: create, key: node/node1, nth: 1, code: quota}]}}' >quota.yaml
expect 1 memories-plugin call "$fake" create --config quota.yaml
is 'd["answers"][0]["state"], d["answers"][1]["error"]["code"]' 'ready quota'
contains "$err" node/node1

echo "a crash shows its traceback; a complete request needs no other slot"
sed -i 's/^def prepare.*/&\n    print("a note of the author")\n    request["nope"]/' $sheet
expect 1 memories-plugin call $sheet prepare
contains "$err" 'a note of the author'
contains "$err" "provider-sheet.exec\", line $(grep -n nope $sheet | cut -d: -f1), in prepare"
expect 1 memories-plugin call $sheet create
contains "$err" '(slot) create was not called, because its prerequisite prepare failed'
expect 0 memories-plugin call $sheet read -r '{"operations": [{"key": "a", "type": "sheet.machine"}, {"key": "b", "type": "sheet.machine"}]}'
states 'a=absent b=absent'

echo "a topology; requests to invented nodes reach nothing on this machine"
cat >plugins/topology-asker.exec <<'END'
#!/usr/bin/python3
import socket
import memories_plugin as host

@host.slot
def plan(request):
    host.spec(nodes=[{"name": request["config"].get("first", "left"), "role": "a", "bootstrap": {}}], tokens=["password"])

@host.slot
def status(request):
    address = request["nodes"][0]["outputs"]["address"]
    with socket.create_server((address, 0)) as server:
        response, = host.http([{"url": f"http://{address}:{server.getsockname()[1]}/", "timeout_ms": 500}])
        server.setblocking(False)
        try:
            server.accept()
        except BlockingIOError:
            return {"status": "unavailable", "message": response["error"], "membres": []}
    return {"status": "running"}

@host.slot
def backup(request):
    host.stream(f"{len(host.secret('secret:token/password'))} characters")
    return {"revision": 8}

@host.slot
def converge(request):
    open("waiting", "w").close()
    while not host.cancelled():
        pass
    raise host.Failure("cancelled", "stopped on request")

host.main({}, version="1", licence="MIT")
END
asker=plugins/topology-asker.exec
chmod 755 $asker
expect 0 memories-plugin call $asker plan -r '{"config": {"first": "mine"}}'
is 'd["nodes"][0]["name"]' mine
expect 0 memories-plugin call $asker status
is 'd["status"]' unavailable
contains "$out" 'the call uses a placeholder node'
contains "$err" 'did you mean `members`?'
expect 0 memories-plugin call $asker status -r '{"nodes": [{"name": "left", "outputs": {"address": "127.0.0.1"}}]}'
is 'd["status"]' running
expect 0 memories-plugin call $asker backup
equal "$out" '52 characters'
contains "$err" '{"revision":8}'
expect 0 memories-plugin call "$builddir/tests/plugins/.libs/topology-fake.so" plan
is 'd["topology"]' fake

echo "a signal cancels the call"
memories-plugin call $asker converge 2>err &
call=$!
wait_until 30 test -e waiting
kill -TERM $call
code=0
wait $call || code=$?
equal "$code" 143
prints_nothing ls temporary

echo "mistakes"
expect 1 memories-plugin call $sheet update
contains "$err" 'use one of these: describe, open, prepare, lower, create, read, destroy, power, discover'
expect 2 memories-plugin call $sheet read -r '{'
expect 2 memories-plugin call $sheet read -r '[]'
contains "$err" 'the request is not a JSON object'
expect 2 memories-plugin call $sheet read -r '{"deployment": "../elsewhere"}'
contains "$err" 'is not a valid deployment id'
for operations in 1 '[]' '[null]' '[{"key": 1}]' '[{"key": "a", "type": 1}]'; do
    expect 1 memories-plugin call $sheet read -r "{\"operations\": $operations}"
    contains "$err" '`operations` must be a list'
done
for request in '{"spec": 1}' '{"spec": {"nodes": [1]}}' '{"spec": {"nodes": [{}]}}'; do
    expect 1 memories-plugin call $asker backup -r "$request"
    contains "$err" "the spec's \`nodes\` must be"
    expect 1 memories-plugin call "$fake" create -r "$request"
    contains "$err" "the spec's \`nodes\` must be"
done
expect 1 memories-plugin call "$fake" read -r '{"operations": [{"key": "nowhere"}]}'
contains "$err" 'network, node/node1'
expect 1 memories-plugin call sheet read --json
contains "$err" '{"error":{"code":"not-found"'
