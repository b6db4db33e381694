#!/bin/sh
# life.sh - one node that runs memories-server, or a workload of one's own
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"

command -v curl >/dev/null || skip "curl is not installed (apt-get install curl)"
command -v python3 >/dev/null || skip "python3 is not here to read JSON"

# deployed KEY - of what deploy --json has answered
deployed() { printf '%s' "$out" | python3 -c 'import json, sys; print(json.load(sys.stdin)[sys.argv[1]])' "$1"; }

# memories-server: what deploy returns is there at once
walk() {
    expect 0 memories deploy "$srcdir/examples/standalone.yaml" --provider local --set isolation="$1" --json
    id=$(deployed deployment_id)
    address=$(deployed public_ip)
    equal "$(deployed status)" running
    case $(deployed instance_id) in mem-*-node1) ;; *) fail "no instance_id in $out" ;; esac
    equal "$(curl -sS --noproxy '*' -o /dev/null -w '%{http_code}' "http://$address:8000/healthz")" 200
    info=$(curl -sS --noproxy '*' "http://$address:8000/v1/info")
    equal "$(printf '%s' "$info" | python3 -c 'import json, sys
info = json.load(sys.stdin)
print(info["deployment"], info["node"], info["role"], bool(info["version"]), info["uptime_s"] >= 0)')" \
        "$id node1 standalone True True"

    expect 0 memories stop "$id" --json
    equal "$(deployed status)" stopped
    if curl -sS --noproxy '*' --max-time 2 "http://$address:8000/healthz" >/dev/null 2>&1; then
        fail "it answers after stop"
    fi
    expect 0 memories start "$id" --json
    equal "$(deployed status)" running
    equal "$(curl -sS --noproxy '*' -o /dev/null -w '%{http_code}' "http://$address:8000/healthz")" 200

    machine_names "$id" >"$test_dir/names"
    shift
    machine_has "$test_dir/names" "$@"
    expect 0 memories delete "$id" --json
    equal "$(deployed status)" deleted
    machine_is_clean "$test_dir/names"
}

walk process process port file
if can_isolate; then
    walk namespace process file namespace interface route
else
    skip_part "namespace isolation: not possible here ($why_not)"
fi

# A workload: files and commands before it starts, its environment and directories, what is asked before it counts as well.
cat >"$test_dir/workload.yaml" <<'END'
topology: standalone
provider: local
config:
  isolation: process
  workload:
    files: [{path: "%c/greeting", content: "hello from %n"}]
    commands: [[sh, -c, "mkdir -p %d/www && cp %c/greeting %d/www/index.html"]]
    services:
      - name: web
        command: [sh, -c, "echo $WORD; sleep 1; while [ -e %d/closed ]; do sleep 0.1; done;
          exec python3 -m http.server --bind %a --directory %d/www 8123"]
        environment: {WORD: serving}
      - {name: once, command: [sh, -c, "echo done"], restart: never, environment: {WORD: single}}
    ports: [8123]
    health: {path: /index.html}
END
expect 0 memories deploy "$test_dir/workload.yaml" --name workload
address=$(printf '%s\n' "$out" | sed -n 's/^Public IP: //p')
equal "$(curl -sS --noproxy '*' "http://$address:8123/index.html")" "hello from node1" # it was waited for
# What is no file among the logs is left out: a FIFO would be waited for.
mkfifo "$(dirname "$(find "$MEMORIES_STATE_DIR" -ignore_readdir_race -path '*/node1/log/web.log')")/fifo.log"
expect 0 timeout 60 memories logs workload --node node1
contains "$out" "==> web <==
serving"
contains "$out" "==> once <==
done"
# shellcheck disable=SC2016 # for the node
equal "$(memories exec workload --service once -- sh -c 'echo "$WORD"')" single
expect 0 memories services workload --json
contains "$out" '{"name":"web","replicas":1,"running":1,"status":"running"'
contains "$out" '{"name":"once","replicas":0,"running":0,"status":"stopped"'

# A service that dies comes back; until then the deployment is degraded, and status says why.
is_healthy() { memories status workload --json | finds '"status":"running"'; }
is_degraded() { memories status workload | finds '^Status: degraded'; }
closed=$(echo "$MEMORIES_STATE_DIR"/local/standalone-*/nodes/node1/data)/closed
: >"$closed"
kill -9 "$(pgrep -f "http.server --bind $address")"
wait_until 60 is_degraded
contains "$(memories status workload)" "/index.html: "
rm "$closed"
wait_until 60 is_healthy
expect 127 memories exec workload -- no-such-program
contains "$err" "can't find the program no-such-program: looked for in /"
contains "$err" "install the program, or give its full path"

# One that never gets well: what was made is removed again, and the reason is told.
expect 1 memories deploy "$test_dir/workload.yaml" --set 'workload.commands=[["false"]]'
contains "$err" "a command of the node's bootstrap failed"
expect 0 memories list --json
equal "$(printf '%s' "$out" | grep -o '"id"' | wc -l)" 1
expect 1 memories deploy "$test_dir/workload.yaml" --set 'workload.services=[{name: web, command: [no-such-program]}]' \
    --set 'workload.commands=[]'
contains "$err" "no-such-program"

# What can't be executed is refused with its reason and a way out. So is a program that a file of the configuration brings.
expect 4 memories deploy "$test_dir/workload.yaml" --set 'workload={command: [/nowhere/server]}'
contains "$err" "can't execute /nowhere/server: No such file or directory
  correct the path"
echo "exit 0" >"$test_dir/plain"
expect 1 memories deploy "$test_dir/workload.yaml" --set "workload={command: [$test_dir/plain]}"
contains "$err" "chmod +x $test_dir/plain"
expect 3 memories deploy "$test_dir/workload.yaml" --set "workload={command: [$test_dir]}"
contains "$err" "it is not a file"
cannot_run() { # exit status, mode, first line
    expect "$1" memories deploy "$test_dir/workload.yaml" \
        --set "workload={command: ['%c/run'], files: [{path: '%c/run', mode: '$2', content: \"$3\\nexec sleep 1000\"}]}"
}
cannot_run 1 0644 '#!/bin/sh'
contains "$err" 'mode: "0755"'
cannot_run 4 0755 '#!/bin/sh\r'
contains "$err" "ends with a carriage return"
cannot_run 1 0755 'echo no first line'
contains "$err" "a line such as #!/bin/sh"
printf '{workload: {command: [sleep, "1000"], environment: {LONG: "%s"}}}' "$(head -c 200000 /dev/zero | tr '\0' x)" >"$test_dir/long.yaml"
expect 1 memories deploy "$test_dir/long.yaml" --topology standalone --provider local
contains "$err" "move the longest into a file"

# A program that keeps ending fails its deployment, whether anybody asks it or not, and its last words are told: to the
# caller, and to nobody else.
cat >"$test_dir/crash.yaml" <<'END'
topology: standalone
provider: local
config:
  isolation: process
  workload:
    command: [sh, -c, "echo the word is Xy3-$((3 + 4)); exit 3"]
    health: {start_period_s: 0}
END
expect 1 memories deploy "$test_dir/crash.yaml" --name crash --trace-plugin local --trace-file "$test_dir/trace"
contains "$err" "memories: workload on node1 keeps exiting (exit 3, started "
contains "$err" "its last log lines:
    the word is Xy3-7"
kept=$(printf '%s\n' "$err" | sed -n 's/.*its logs are kept in \(.*\); to investigate.*/\1/p')
equal "$(stat -c %a "$kept")" 600
contains "$(cat "$kept")" "=== node1 ===
==> supervisor <=="
contains "$(cat "$kept")" "the word is Xy3-7"
contains "$(cat "$test_dir/trace")" '"slot":"programs"'
lacks -a Xy3-7 "$test_dir/trace" "$MEMORIES_STATE_DIR"/memories.db* || fail "the words of a program were kept"
# A program that runs and does not work is quoted too, however many run beside it. Colours are left out.
cat >"$test_dir/deaf.yaml" <<'END'
topology: standalone
config:
  isolation: process
  workload:
    services:
      a: printf 'no \033[1;31mtable\033[0m here\n'; sleep 1000
      b: sleep 1000
      c: sleep 1000
      d: sleep 1000
    health: {port: 8126, start_period_s: 0}
END
expect 1 memories deploy "$test_dir/deaf.yaml"
contains "$err" "no table here"
contains "$err" "its logs are kept in"
expect 1 memories deploy "$test_dir/crash.yaml" --set workload.restart=never
contains "$err" "workload on node1 has exited and will not be restarted (exit 3)"
for _ in 1 2 3 4 5 6 7 8 9 10; do echo old >"$MEMORIES_STATE_DIR/failed/$_.log"; done
expect 1 memories deploy "$test_dir/crash.yaml" --set workload.restart=never
equal "$(find "$MEMORIES_STATE_DIR/failed" -ignore_readdir_race -type f | wc -l)" 10 # the newest

# One that begins to do so later is degraded; so is one that a signal has halted.
expect 0 memories deploy "$test_dir/crash.yaml" --name later \
    --set 'workload.command=[sh, -c, "while [ ! -e end ]; do sleep 0.05; done; echo ending; exit 4"]'
expect 0 memories list
contains "$out" running
node=$(echo "$MEMORIES_STATE_DIR"/local/standalone-*/nodes/node1 | tr ' ' '\n' | tail -n 1)
: >"$node/data/end"
keeps_ending() { memories status later | finds "node1 .* no .*workload on node1 keeps exiting (exit 4, started"; }
wait_until 20 keeps_ending
expect 0 memories status later
contains "$out" "Status: degraded
Message: workload on node1 keeps exiting (exit 4, started "
contains "$out" "Last start of workload on node1: 20"
contains "$out" "Last lines of workload on node1:
  ending"
case $out in *Programs:*) fail "told twice: $out" ;; esac
expect 0 memories list
contains "$out" degraded
expect 1 memories update later "$test_dir/crash.yaml" --no-rollback
contains "$err" "roll back to the last working configuration with: memories update standalone-local-"

# What hangs is restarted by heal, and keeps its data. That a port is open says nothing: the kernel answers.
cat >"$test_dir/hangs.yaml" <<'END'
topology: standalone
provider: local
config:
  isolation: process
  workload:
    command: [python3, -m, http.server, --bind, "%a", --directory, "%d", "8124"]
    ports: [8124]
    health: {}
END
expect 0 memories deploy "$test_dir/hangs.yaml" --name hangs --set instance_type=m7i.large
contains "$err" "note: config.instance_type: m7i.large" # is not honoured here, which is told once
address=$(printf '%s\n' "$out" | sed -n 's/^Public IP: //p')
pid=$(pgrep -f "http.server --bind $address")
echo kept >"/proc/$pid/cwd/file"
kill -STOP "$pid"
expect 0 memories status hangs
contains "$out" "workload on node1 is suspended by a signal; $address:8124: the port is open, but nothing responds"
expect 0 memories list
contains "$(printf '%s\n' "$out" | grep hangs)" degraded
expect 0 memories heal hangs
contains "$err" "restarting the unhealthy nodes: node1"
equal "$(curl -sS --noproxy '*' "http://$address:8124/file")" kept
expect 0 memories status hangs
contains "$out" "Status: running"
expect 0 memories update hangs "$test_dir/hangs.yaml" --set instance_type=m7i.large
case $err in *note:*) fail "told again: $err" ;; esac
expect 0 memories deploy "$test_dir/hangs.yaml" --set workload.ports=[8125] --set instance_type=m7i.large \
    --set 'workload.command=[python3, -m, http.server, --bind, "%a", "8125"]' --quiet
equal "$err" ""

# Secrets: from a file, from standard input, and made; byte for byte, the same after an update, and shown only when asked for.
cat >"$test_dir/secret.yaml" <<'CONFIG'
topology: standalone
provider: local
config:
  isolation: process
  workload:
    command: [sh, -c, 'printf "%%s\n" "$FILE" "$MADE" "$0" >%d/given; printf "caf\351 \342\202\254\n"; exec sleep 1000', "secret:input"]
    environment: {FILE: "secret:file", MADE: "secret:made"}
CONFIG
given() { cat "$MEMORIES_STATE_DIR"/local/*/nodes/node1/data/given; }
has_given() { [ "$(given 2>/dev/null)" = "$1" ]; }
printf '\357\273\277%s\r\n' 'hunter2 100%n "$x"' >"$test_dir/password"
printf 'hunter2-input' | memories deploy "$test_dir/secret.yaml" --name secret --quiet --secret "file=$test_dir/password" --secret input=- ||
    fail "a deployment with secrets failed"
made=$(memories show secret --reveal made)
[ ${#made} = 32 ] || fail "the secret that was made is $made"
wait_until 10 has_given "hunter2 100%n \"\$x\"
$made
hunter2-input"
logs_are_utf8() { memories logs secret "$1" | finds -F "$(printf '"caf\357\277\275 \342\202\254"')"; }
wait_until 10 logs_are_utf8 --json
logs_are_utf8 --json-lines || fail "a byte of Latin-1 is not replaced"
expect 0 memories show secret --audit
case $out in *hunter2* | *"$made"*) fail "secrets in the audit trail: $out" ;; esac
expect 0 memories plan "$test_dir/secret.yaml" --deployment secret --json
contains "$out" '"operations":[]'
case $out in *hunter2* | *"$made"*) fail "secrets in the plan: $out" ;; esac
printf new >"$test_dir/password"
expect 0 memories update secret "$test_dir/secret.yaml" --secret "file=$test_dir/password" --set update.watch_s=0
wait_until 10 has_given "new
$made
hunter2-input"
lacks -e hunter2 -e "$made" "$MEMORIES_STATE_DIR"/memories* || fail "the store holds secrets"
expect 3 memories update secret "$test_dir/secret.yaml" --secret "other=$test_dir/password"
contains "$err" "the configuration does not refer to the secret other"
expect 0 memories plan --deployment secret --set 'workload.environment[a.b]=1.10'
expect 1 memories update secret --secret file=hunter2
contains "$err" "--secret file= must be followed by the path of a file"
case $err in *hunter2*) fail "the secret is repeated: $err" ;; esac
expect 0 memories delete secret

# Alerts apply to the running program.
pid=$(pgrep -f "http.server --bind $address")
expect 0 memories update hangs --set 'monitoring={metrics: [memory_usage], alerts: [{type: memory, threshold: 0.0001, duration: 1}]}'
is_alerted() { memories status hangs | finds '^Alert: memory of node1 was at .* % over 1 s, above the alert threshold of 0.0001 %'; }
wait_until 30 is_alerted
equal "$(pgrep -f "http.server --bind $address")" "$pid"
