#!/bin/sh
# at_rest.sh - an agent with nothing to do writes nothing and holds no more and more; `list` then need not ask the members
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/agent.sh"
command -v python3 >/dev/null || skip "python3 is not installed"
command -v curl >/dev/null || skip "curl is not installed"

# It serves one connection at a time, for as long as the client keeps that open; and it counts the checks.
cat >"$test_dir/web.py" <<'END'
import http.server, os, sys

class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self):
        with open(sys.argv[2] + "/checks", "a") as checks:
            checks.write("\n")
        self.send_response_only(500 if os.path.exists(sys.argv[2] + "/ill") else 200)
        self.send_header("Content-Length", "0")
        self.end_headers()

http.server.HTTPServer((sys.argv[1], 8125), Handler).serve_forever()
END
cat >"$test_dir/web.yaml" <<END
topology: standalone
provider: local
config:
  isolation: process
  healing: false
  workload:
    command: [python3, -S, "$test_dir/web.py", "%a", "$test_dir"]
    ports: [8125]
    health: {path: /}
END
expect 0 memories deploy "$test_dir/web.yaml" --name web
address=$(printf '%s\n' "$out" | sed -n 's/^Public IP: //p')

checks() { wc -l <"$test_dir/checks"; }
has_checks() { [ "$(checks)" -ge "$1" ]; }
await_visits() { wait_until 60 has_checks $(($(checks) + $1)); }
# All but the nodes' own, and the memory that SQLite's readers share.
files() { find "$MEMORIES_STATE_DIR" -ignore_readdir_race -name local -prune -o -type f ! -name '*-shm' -printf '%p %s %T@\n' | sort; }
entries() { find "/proc/$agent_pid/$1" -ignore_readdir_race -mindepth 1 -maxdepth 1 | wc -l; }

# list_finds STATUS QUESTIONS: and asks the topology so many times for it
list_finds() {
    : >"$test_dir/trace"
    expect 0 memories list --json --trace-plugin standalone --trace-file "$test_dir/trace"
    case $out in *"\"status\":\"$1\""*) ;; *) return 1 ;; esac
    if grep -q '"slot":"status"' "$test_dir/trace"; then [ "$2" = asks ]; else [ "$2" = does-not-ask ]; fi
}

# Without an agent, only the workload's own answer tells whether it is well.
wait_until 20 list_finds running asks

agent_clock 1000
agent_start
await_visits 5
before=$(files) descriptors=$(entries fd) threads=$(entries task)
await_visits 100
equal "$(files)" "$before"
# A visit may be under way, with a second context: but what each visit had left would be a hundred.
[ "$(entries fd)" -le $((descriptors + 20)) ] || fail "from $descriptors descriptors to: $(ls -l "/proc/$agent_pid/fd")"
[ "$(entries task)" -le $((threads + 10)) ] || fail "from $threads threads to $(entries task)"

# The checks leave the workload to its clients.
expect 0 curl -fsS --noproxy '*' --max-time 60 "http://$address:8125/"

wait_until 20 list_finds running does-not-ask
: >"$test_dir/ill"
wait_until 20 list_finds degraded asks
rm "$test_dir/ill"
wait_until 20 list_finds running does-not-ask

: >"$test_dir/ill"
wait_until 20 list_finds degraded asks
agent_stop
expect 0 memories delete web
equal "$(ls "$MEMORIES_STATE_DIR/unwell")" ""
