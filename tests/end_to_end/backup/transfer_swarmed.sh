#!/bin/sh
# transfer_swarmed.sh - notes, and a workload's files and secrets, go from a standalone to a swarm and back
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
. "$srcdir/tests/end_to_end/lib/server.sh"
. "$srcdir/tests/end_to_end/lib/transfer.sh"
need_swarm

chmod 755 "$test_dir"
cd "$test_dir" || exit 1
one_node='swarm: {manager_nodes: 1, worker_nodes: 0}'

# move FROM TO FILE - by a backup; FROM is deleted first
move() {
    expect 0 memories backup "$1" "$1.backup"
    expect 0 memories delete "$1"
    expect 0 memories deploy "$3" --from "$1.backup" --name "$2"
}

# ---- Notes ----

server_file standalone >standalone.yaml
server_file swarmed "$one_node" >swarmed.yaml
expect 0 memories deploy standalone.yaml --name small
connect small
of_ann=$MEMORIES_SERVER_TOKEN_ANN
write_notes
last=$(revision) notes=$(all_notes)

move small wide swarmed.yaml
contains "$err" "the server has the backup's 6 notes"
connect wide
equal "$(all_notes)" "$notes"
equal "$(token=$of_ann call PUT /v1/memories/new '{"text": "Sun"}')" 201
[ "$(revision)" -gt "$last" ] || fail "revision $(revision) follows $last"
notes=$(all_notes)

echo '{topology: standalone, config: {uses: [wide], update: {watch_s: 0}, workload: {command: [sleep, infinity]}}}' >user.yaml
expect 0 memories deploy user.yaml --name user
# shellcheck disable=SC2016 # for the node's shell
memories run user -- sh -c 'curl -ksSf -m 20 -H "Authorization: Bearer $MEMORIES_SERVER_TOKEN_ANN" "$MEMORIES_SERVER_URL/v1/memories/new"' |
    finds Sun
expect 0 memories delete user

move wide again standalone.yaml
connect again
equal "$MEMORIES_SERVER_TOKEN_ANN" "$of_ann"
equal "$(all_notes)" "$notes"
expect 0 memories delete again

# ---- A workload ----

mkdir app
cat >app/serve.py <<'END'
"""Each request adds a line to a kept file and to one in %d, and gets both with the secret."""
import http.server, os

class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        for path in "uploads/list", os.environ["DATA"] + "/list":
            with open(path, "a+") as file:
                file.write(self.path[1:])
                file.seek(0)
                self.wfile.write(file.read().encode() + b" ")
        self.wfile.write(os.environ["KEY"].encode())

http.server.HTTPServer(("0.0.0.0", 18471), Handler).serve_forever()
END
workload='workload: {directory: ./app, command: python3 serve.py, ports: [18471], keep: [uploads], health: {path: /},
                     environment: {DATA: "%d", KEY: "secret:key"}}'
echo "{topology: standalone, provider: local, config: {update: {watch_s: 0}, $workload}}" >standalone.yaml
echo "{topology: swarmed, provider: local, config: {update: {watch_s: 0}, $one_node, $workload}}" >swarmed.yaml
visit() { connect "$1" && curl -fsS --noproxy '*' -m 30 "$MEMORIES_ENDPOINT/$2"; }

printf 'a long secret' >key
expect 0 memories deploy standalone.yaml --name shop --secret key=key
equal "$(visit shop a)" "a a a long secret"

# is_named TEXT [OPTION…] - both ways to a swarm name this beforehand
is_named() {
    text=$1
    shift
    expect 0 memories migrate shop swarmed.yaml --dry-run "$@"
    echo "$out" | grep 'Leaves Behind' | finds -F "$text"
    expect 0 memories backup shop shop.backup
    expect 1 memories deploy swarmed.yaml --from shop.backup --name chain "$@"
    contains "$err" "$text"
}
is_named "the paths to the files in %d/.kept/uploads (1)" --set 'workload.keep=[store]'
is_named "the paths to the files in %d (1)" --set workload.environment.DATA=/tmp
expect 0 memories migrate shop swarmed.yaml --dry-run --set 'workload.keep=[./uploads/]'
contains "$out" 'set HOME: "%d"'
echo "$out" | lacks "Leaves Behind"

# shellcheck disable=SC2016 # for the node's shell
memories run shop -- sh -c 'ln -s "$DATA/list" uploads/link && echo text >letter.txt'
is_named "links such as .kept/uploads/link"
is_named "letter.txt"
memories run shop -- python3 -c 'import os, stat; os.mknod("uploads/socket", stat.S_IFSOCK)'
expect 1 memories migrate shop swarmed.yaml
contains "$err" "the sockets and devices (1)"
memories run shop -- sh -c 'rm uploads/link uploads/socket letter.txt && mkfifo uploads/pipe'

move shop chain swarmed.yaml
contains "$err" "3 files with 2 bytes"
memories run chain -- test -p uploads/pipe
equal "$(visit chain b)" "ab ab a long secret"

# A standalone has a server or a workload, so one of them stays behind.
expect 0 memories update chain --set 'server={}'
connect chain
remember hail 'Hail on the maize'
expect 0 memories backup chain both.backup
expect 0 memories delete chain
expect 1 memories deploy standalone.yaml --from both.backup --set workload=null
contains "$err" "deployment would lack the files in %d and the kept paths (3)"
expect 1 memories deploy standalone.yaml --from both.backup
contains "$err" "deployment would lack the files with the notes of the Memories Server"
expect 0 memories deploy standalone.yaml --from both.backup --name stall --allow-data-loss
equal "$(visit stall c)" "abc abc a long secret"
