#!/bin/sh
# programs.sh - plugins that are programs: they work, bytes cross unchanged, and each way to fail has its message
. "$srcdir/tests/env.sh"
[ -x /usr/bin/python3 ] || skip "python3 is not installed"
cd "$test_dir"
mkdir -m 700 plugins
MEMORIES_PLUGIN_PATH=$test_dir/plugins:$MEMORIES_PLUGIN_PATH
idle=plugins/topology-idle.exec
install -m 755 "$srcdir/examples/plugins/provider-sheet.exec" plugins

# variant [CASE] - the manual's topology, with this case of sh before its own
variant() {
    sed -n '/^```sh topology-idle/,/^```$/p' "$srcdir/docs/sdk/plugins-any-language.md" |
        CASE=${1:-} awk '!/^```/ { print } /^case/ { print ENVIRON["CASE"] }' >$idle
    chmod 755 $idle
}

echo "a topology in sh on a provider in Python"
variant
echo '{topology: idle, provider: sheet, name: one, config: {}}' >idle.yaml
expect 0 memories deploy idle.yaml
expect 0 memories stop one
expect 0 memories show one
contains "$out" 'node/node1  sheet.machine  stopped  192.0.2.1'
expect 0 memories delete one
prints_nothing ls "$MEMORIES_STATE_DIR/sheet"
expect 0 memories plan idle.yaml --spec --set network.cidr=10.5.0.0/16
contains "$out" '"cidr": "10.5.0.0/16"'
memories plugins | finds '^topology  *idle  *1\.0\.0 .* ok '
expect 0 memories-plugin doctor idle
mv $idle idle.sh
ln -s ../idle.sh $idle
expect 0 memories-plugin check --timeout 300 $idle
rm $idle
expect 0 memories-plugin check --timeout 300 plugins/provider-sheet.exec

# refused CASE MESSAGE
refused() {
    variant "$1"
    if memories plan idle.yaml >/dev/null 2>err; then fail "it was not refused: $1"; fi
    contains "$(cat err)" "$2"
}
refused 'query) echo oops >&2; exit 3 ;;' 'the plugin did not respond to `query` (exit 3): oops'
refused 'query) echo hello ;;' 'response to `query` is invalid'
identity='"version": "1", "licence": "MIT"'
refused "query) echo '{\"plugin\": {\"abi_minor\": 99, $identity, \"slots\": []}}' ;;" 'the plugin requires plugin ABI 1.99'
refused "query) echo '{\"plugin\": {\"abi_minor\": 4, $identity, \"slots\": [\"describe\"]}}' ;;" 'every topology must have: plan'
refused "query) echo '{\"plugin\": {\"abi_minor\": 4, $identity, \"slots\": [\"plam\"]}}' ;;" 'no topology has a slot "plam"'
refused 'plan) echo first >&2; echo last >&2; kill -9 $$ ;;' 'slot plan ended with signal 9: last'
refused 'plan) echo null ;;' 'slot plan printed an invalid message'
refused "plan) echo '{\"log\": {\"text\": \"a\", \"levle\": \"info\"}}' ;;" 'levle'
refused "plan) tr '\\0' x </dev/zero ;;" 'a line of more than 96 MiB'
refused "plan) printf '{\"fail\": {\"code\": \"invalid\", \"message\": \"too odd\", \"hint\": \"be even\"}}' ;;" 'be even'
refused "plan) echo '{\"secret\": \"secret:token/none\"}'; read -r value ;;" 'there is no secret secret:token/none'
variant
sed -i 's/$/\r/' $idle
expect 1 memories-plugin doctor idle
contains "$out" 'no CR'
variant
chmod o+w $idle
expect 1 memories-plugin doctor idle
contains "$out" untrusted-path

echo "a program that hangs ends with its children, when the command is interrupted or killed"
has_ended() { ! grep -qs '^State:.[^Z]' "/proc/$(cat child)/status"; }
for signal in TERM KILL; do
    rm -f child
    variant "plan) sleep 600 & echo \$! >$test_dir/child; wait ;;"
    memories deploy idle.yaml 2>err &
    command=$!
    wait_until 30 test -s child
    kill -$signal $command
    wait $command || :
    wait_until 30 has_ended
done

echo "it also ends after the command's time limit"
rm child
variant "converge) sleep 600 & echo \$! >$test_dir/child; wait ;;"
sed -i 's/"plan"]/"plan", "converge"]/' $idle
expect 1 memories deploy idle.yaml --timeout 10
contains "$err" 'is still running its callback "converge"'
wait_until 30 has_ended

echo "any bytes, and more of them than a pipe holds; mistakes in answers are warned of"
cat >plugins/topology-echo.exec <<'END'
#!/usr/bin/python3
import random
import subprocess
from concurrent.futures import ThreadPoolExecutor
import memories_plugin as host

@host.slot
def plan(request):
    host.spec(nodes=[{"name": "node1", "role": "a", "bootstrap": {}}], tokens=["password"], rollout={"max_unavailble": 1},
              padding="x" * 300000, x_network=1)

@host.slot
def status(request):
    return {"status": "running", "members": [{"name": "node1", "healthy": True, "voting": "yes", "colour": "red"}], "count": 1,
            "data": {"keys": {"copys": []}}, "environment": {"URL": "a://%{secret:token/pasword:url}@b"}}

@host.slot
def act(request):
    print("this is no message")
    subprocess.run(["cat"], check=True)
    echoes = ThreadPoolExecutor(8).map(lambda number: host.run([{"words": ["echo", str(number)]}])[0]["output"], range(40))
    assert list(map(int, echoes)) == list(range(40))
    dice = random.Random(1)
    samples = [b"", b"a\0b\n", "grüß 🌍\"\\".encode(), *(dice.randbytes(size) for size in (1, 2, 3, 900000))]
    results = host.run([{"words": ["cat"], "input": sample} for sample in samples] + [{"words": ["/nowhere"]}])
    return {"done": True, "result": {"same": [result["output"] for result in results[:-1]] == samples,
                                     "missing": results[-1]["error_code"], "padding": len(request["spec"]["padding"])}}

host.main({"actions": {"echo": {"changes": False}}, "tell_data": True}, version="1", licence="MIT")
END
chmod 755 plugins/topology-echo.exec
expect 0 memories deploy idle.yaml --topology echo
contains "$err" 'plan.rollout.max_unavailble is unknown: did you mean `max_unavailable`?'
expect 0 memories action one echo --json
contains "$out" '"same":true,"missing":"not-found","padding":300000'
expect 0 memories status one
contains "$err" 'describe.tell_data is unknown: did you mean `tells_data`?'
contains "$err" 'status.data.keys.copys is unknown: did you mean `copies`?'
contains "$err" 'status.members[0].voting: expected'
contains "$err" "status.environment.URL: the spec's \`tokens\` have no pasword"
printf '%s\n' "$err" | lacks -e colour -e count -e x_network
expect 0 memories delete one

echo "a balancer before the primary of an outline"
command -v haproxy >/dev/null || skip "the rest: haproxy is not installed"
cat >plugins/topology-echo.exec <<'END'
#!/usr/bin/python3
import memories_plugin as host

@host.slot
def plan(request):
    serve = ["sh", "-c", "echo %n >index.html && exec python3 -m http.server --bind %a 8080"]
    bootstrap = {"services": [{"name": "web", "command": serve}], "ports": [8080]}
    primary = {"targets": ["%{left}:8080", "%{right}:8080"], "check_port": 8080, "direct_port": 8081,
               "check_steps": [{"send": "GET / HTTP/1.0\r\n\r\n"}, {"expect": "right"}]}
    host.spec(nodes=[{"name": name, "role": "web", "bootstrap": bootstrap} for name in ("left", "right")],
              openings=[{"name": "web", "source": "network", "ports": [8080]}], offers=[{"port": 8080, "primary": primary}])

@host.slot
def converge(request):
    url = "http://%s:8080/" % request["load_balancer"]["address"]
    answers = [response["body"].decode().strip() for response in host.http([{"url": url}] * 4)]
    return {"done": answers == ["right"] * 4, "message": str(answers), "poll_after_ms": 200}

host.main({}, version="1", licence="MIT")
END
expect 0 memories deploy idle.yaml --topology echo --provider local --set network.load_balancer=true --timeout 200
expect 0 memories delete one
