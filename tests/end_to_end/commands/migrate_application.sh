#!/bin/sh
# migrate_application.sh - an application with kept files and a secret becomes a swarm and goes back, under a writing client
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
. "$srcdir/tests/end_to_end/lib/load.sh"
. "$srcdir/tests/end_to_end/lib/crashes.sh"
need_swarm

cd "$test_dir" || exit 1
mkdir app
cat >app/web.py <<'END'
import http.server, os, sys
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.answer("\n".join(os.listdir("uploads")) + "\n" if self.path == "/uploads" else os.environ["KEY"])
    def do_POST(self):
        open("uploads/" + self.rfile.read(int(self.headers["Content-Length"])).decode(), "w").close()
        self.answer("")
    def answer(self, text):
        self.send_response(200)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())
http.server.ThreadingHTTPServer((sys.argv[1], int(sys.argv[2])), Handler).serve_forever()
END
cat >one.yaml <<'END'
topology: standalone
config:
  isolation: namespace
  update: {watch_s: 0}
  workload: {directory: app, command: python3 web.py %a $PORT, keep: [uploads], environment: {KEY: "secret:key"}}
END
sed 's/standalone/swarmed/; $a\  swarm: {manager_nodes: 1, worker_nodes: 0}' one.yaml >swarm.yaml
expect 0 memories deploy one.yaml --name shop --json
url=$(echo "$out" | jq -r '.endpoints[0]')
get() { curl -sSf --noproxy '*' -m 20 "$url$1"; }
key=$(get /)

has_all_uploads() {
    get /uploads | sort >stored
    finds . acknowledged
    equal "$(sort acknowledged | comm -23 - stored)" ""
}

echo "an application that keeps nothing is rolled back also if its new version fails"
expect 0 memories deploy one.yaml --name plain --set workload.keep=null --set isolation=process
expect 1 memories migrate plain swarm.yaml --set workload.keep=null --set 'workload.release=["false"]'
contains "$err" "the address will change"
contains "$err" "creating the new deployment alongside the old deployment"
contains "$err" "the release command"
contains "$err" "the migration was rolled back"
expect 0 memories status plain --exit-code

echo "a swarm of which one of its own services fails the check is not called running"
expect 0 memories migrate plain swarm.yaml --set workload.keep=null --set 'network.load_balancer={hold_s: 2, ports: [81]}' \
    --set 'services=[{name: deaf, image: memories-server, ports: [{published: 81, target: 9}]}]'
contains "$out" "Status: degraded"
echo "$err" | lacks "is serving again"
expect 0 memories delete plain
expect 0 memories delete plain-previous

echo "another port is a change of the address"
expect 0 memories migrate shop swarm.yaml --set 'workload.ports=[81]' --dry-run
contains "$out" "Address: changes"
contains "$out" "clients of port ${url##*:} must be reconfigured: the new deployment serves at port 81"

echo "files without a place, and a lack of disk space, are found while the old one serves"
curl -sSf --noproxy '*' -m 20 -d first "$url/"
expect 0 memories migrate shop swarm.yaml --set workload.keep=null --dry-run
contains "$out" "Leaves Behind: the files in %d and the kept paths (1)"
contains "$out" '`keep` does not list uploads'
memories exec shop -- truncate -s 8T sparse
expect 1 memories migrate shop swarm.yaml
contains "$err" "does not have enough disk space for a temporary copy of the data; nothing was stopped"
memories exec shop -- rm sparse

echo "so is a hard link that no volume could hold"
memories exec shop -- sh -c 'mkdir -p .kept/media && touch original && ln original .kept/media/same'
mkdir boxed
echo 'FROM scratch' >boxed/Dockerfile
expect 1 memories migrate shop swarm.yaml --dry-run \
    --set 'workload={directory: boxed, build: dockerfile, command: web, keep: [uploads], volumes: ["media:/media"]}'
contains "$err" "is a hard link"
memories exec shop -- rm -r original .kept/media

echo "the swarm has the address, the secret and each acknowledged file"
begin_load "$url/" --body SERIAL --written "$PWD/acknowledged" --pause 0.2 --patience 5
expect 0 memories migrate shop swarm.yaml
echo "$err"
contains "$out" "Address: kept"
end_load "a migration"
has_all_uploads
expect 0 memories update shop swarm.yaml --set workload.environment.A=b
equal "$(get /)" "$key"
curl -sSf --noproxy '*' -m 20 -d later "$url/"

echo "the way back"
expect 1 memories migrate shop --undo
expect 0 memories migrate shop --undo --allow-data-loss
contains "$err" "from before the migration"
get /uploads | lacks later
equal "$(get /)" "$key"
expect 0 memories deploy --from "$MEMORIES_STATE_DIR"/undone/*.backup --name saved --json
curl -sSf --noproxy '*' -m 20 "http://$(memories services saved --json | jq -r '.. | .addresses? // empty | .[0] // empty' | sed -n 1p)/uploads" | finds later
expect 0 memories delete saved shop-next

echo "a node that is lost after it has got the files is not replaced by an empty one"
killed_at 8 migrate shop swarm.yaml
equal "$code" 137
kill_until "has_phase shop restoring check" resume shop
lose_node shop manager-1
expect 1 memories resume shop
contains "$err" "has disappeared"
expect 0 memories migrate shop --undo --allow-data-loss --timeout 5m
contains "$err" "has lost 1 of 1 managers"
get /uploads | finds first
expect 0 memories delete shop-next

echo "the way back does not wait for such a node while the restore is pending"
killed_at 8 migrate shop swarm.yaml
equal "$code" 137
kill_until "has_phase shop restoring check" resume shop
lose_node shop manager-1
expect 0 memories migrate shop --undo --allow-data-loss --timeout 1m
get /uploads | finds first
expect 0 memories delete shop-next

echo "a failing release is rolled back also with kept files"
expect 1 memories migrate shop swarm.yaml --set 'workload.release=["false"]'
contains "$err" "the migration was rolled back"
equal "$(get /)" "$key"

echo "after a service has had the files, the advice works"
expect 1 memories migrate shop swarm.yaml --set 'workload.command=false' --set defaults=1.2
contains "$err" "the migration is not rolled back"
contains "$err" "memories update"
echo "$err" | lacks "memories delete"
expect 0 memories status shop-previous
contains "$out" "--undo"
echo "$out" | lacks "memories delete"

echo "a migration is not finished by a new deployment that is stopped"
expect 0 memories stop shop
expect 1 memories resume shop
contains "$err" "start the deployment first: memories start shop"

echo "its node is not replaced without consent, although it has never been healthy"
node=$(node_directory shop manager-1)
mv "$node" lost-node
expect 1 memories start shop
contains "$err" "has disappeared"
[ ! -e "$node" ] || fail "start has made an empty node"
expect 1 memories heal shop
contains "$err" "--allow-data-loss"
[ ! -e "$node" ] || fail "heal has made an empty node"
mv lost-node "$node"
expect 1 memories start shop
expect 0 memories update shop swarm.yaml
expect 0 memories resume shop
get /uploads | finds first

echo "the way back outlasts the replacement of all nodes"
expect 0 memories heal shop --node manager-1 --allow-data-loss
get /uploads | lacks first
expect 0 memories migrate shop --undo --allow-data-loss
get /uploads | finds first
expect 0 memories delete shop-next

echo "the way back saves the writes if a lost node has no volume, and does not wait for a lost node that has one"
migrate_to_three() {
    expect 0 memories migrate shop swarm.yaml --set swarm.manager_nodes=3
    curl -sSf --noproxy '*' -m 20 -d "$1" "$url/"
    holder=$(memories services shop --json | jq -r '.[] | select(.name == "workload") | .tasks[0].node')
    contains "$holder" manager-
    rm -f "$MEMORIES_STATE_DIR"/undone/*.backup
}
migrate_to_three saved-upload
spare=manager-3
[ "$holder" != $spare ] || spare=manager-2
lose_node shop $spare
expect 0 memories backup shop degraded.backup
expect 0 memories migrate shop --undo --allow-data-loss --timeout 3m
finds -a saved-upload "$MEMORIES_STATE_DIR"/undone/*.backup
expect 0 memories delete shop-next

migrate_to_three lost-upload
lose_node shop "$holder"
expect 1 memories backup shop none.backup
contains "$err" "$holder, which stores volume"
echo "$err" | lacks "was stopped"
expect 0 memories migrate shop --undo --allow-data-loss --timeout 3m
contains "$err" "$holder, which stores volume"
get /uploads | finds first
