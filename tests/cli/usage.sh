#!/bin/sh
# usage.sh - wrong command lines, --help of every command, exit codes
. "$srcdir/tests/env.sh"
m=$builddir/tests/cli/memories-fake

commands=$("$m" __complete '' | cut -f 1)
[ "$(echo "$commands" | wc -l)" -ge 23 ] || fail "only these commands: $commands"

# A wrong command line exits with 2, prints nothing on standard output, and says where help is.
wrong() {
    message=$1
    shift
    expect 2 "$m" "$@"
    equal "$out" ""
    contains "$err" "memories: $message"
    contains "$err" "--help"
}
wrong 'a command is needed'
wrong 'unknown command "depoly": did you mean "deploy"?' depoly x
wrong 'unknown command "ps": did you mean "list" or "services"?' ps
wrong 'unknown command "destroy": did you mean "delete"?' destroy x
wrong 'unknown command "ssh": did you mean "exec"?' help ssh
wrong 'unknown command "launch": did you mean "init" or "deploy"?' launch
wrong 'unknown command "frobnicate"' frobnicate
wrong 'unknown option --bogus' --bogus list
wrong 'unknown option --bogus' list --bogus
wrong 'unknown option -Z' list -Z
wrong 'option --set needs a value' deploy x --set
wrong 'option -s needs a value' deploy x -s
wrong 'option --listen needs a value' agent --listen
wrong 'option --json takes no value' list --json=yes
wrong 'option --p is ambiguous: it may mean --provider or --passphrase-file' deploy --p local x
wrong 'deploy needs FILE' deploy
wrong 'update needs ID [FILE]' update
wrong 'plan needs a FILE or an ID' plan
wrong 'plan takes an ID or --deployment, not both' plan --deployment one two file
wrong 'recover x needs FILE, the configuration' recover x
wrong 'list: unexpected argument "x"' list x
wrong 'deploy: unexpected argument "y"' deploy x y
wrong 'schema needs TOPOLOGY PROVIDER' schema consensus
wrong 'unknown option --follow' stop x --follow
wrong 'unknown command "nothing"' help nothing
wrong '--start: "tomorrow" is not a time' metrics x --start tomorrow
wrong '--end: "2026-02-30" is not a time' metrics x --end 2026-02-30
wrong '--period: "0" is not a positive number of seconds' metrics x --period 0
wrong '--lines: "-1"' logs x --lines -1
wrong '--lines: "0"' logs x -n 0
wrong '--since: "yesterday" is not a time' logs x --since yesterday
wrong '--follow and --until can'\''t be used together' logs x --follow --until now
wrong '--for: "running" must have the form status=STATUS, such as status=running' wait x --for running
wrong '--node can be used with only one ID' restart x y --node node1
wrong '--service can be used with only one ID' restart x y --service web
wrong '--node and --service can'\''t be used together' restart x --node node1 --service web
wrong 'scale needs a number of nodes: --worker-nodes, --manager-nodes or --group' scale x
wrong 'scale: the number 5 needs a node group. Write: memories scale x --worker-nodes 5' scale x 5
wrong 'scale: unexpected argument "many"' scale x many
wrong '--worker-nodes: "many" is not a number of nodes' scale x --worker-nodes many
wrong '--worker-nodes: "-1" is not a number of nodes' scale x --worker-nodes -1
wrong '--manager-nodes: "4294967296" is not a number of nodes' scale x --manager-nodes 4294967296
wrong '--group: "worker" must have the form NAME=COUNT, such as worker=8' scale x --group worker
wrong '--group: "=8" must have the form NAME=COUNT, such as worker=8' scale x --group =8
wrong '--group: "worker=" must have the form NAME=COUNT, such as worker=8' scale x --group worker=
wrong '--interval: "0" is not a positive number of seconds' autoscale x --interval 0
wrong '--period: "x" is not a positive number of seconds' autoscale x --period x
wrong 'unknown option --no-wait' autoscale x --no-wait
expect 2 "$m" metrics x --plot --json
contains "$err" '--plot and --json can'\''t be used together'
wrong '--spec and --resources can'\''t be used together' plan x --spec --resources
wrong '--quiet and --events can'\''t be used together' deploy x --events -q

# A message is never broken within one of them.
verbs=$(sed -n '/define LIBRARY_VERBS/,/^$/p; /define WRAP_VERBS/p' "$srcdir/common/product/names.h" "$srcdir/common/product/wrap.c" | tr '"' ' ')
for command in $commands; do
    contains "$verbs" " $command "
done

# Every command explains itself, in three ways that agree.
for command in $commands; do
    expect 0 "$m" "$command" --help
    help=$out
    contains "$help" "Usage: memories $command [OPTION]..."
    equal "$err" ""
    expect 0 "$m" "$command" -h
    equal "$out" "$help"
    expect 0 "$m" help "$command"
    equal "$out" "$help"
    for option in $("$m" __complete "$command" -- | cut -f 1); do
        case $option in
        --isolate | --trace-* | --fault) case $help in *"$option"*) fail "$command --help has $option" ;; esac ;;
        *) contains "$help" "$option" ;;
        esac
    done
done
expect 0 "$m" --help
contains "${out#*Options for authors of plugins:}" "--fault"
for command in $commands; do
    contains "$out" "  $command "
done
expect 0 "$m" --version
contains "$out" "memories 1."

# What becomes of the library's errors.
expect 3 "$m" deploy several
expect 3 "$m" validate several
expect 3 "$m" update several several
expect 4 "$m" stop missing
expect 4 "$m" deploy unreadable
expect 5 "$m" delete busy
expect 1 "$m" deploy refused
expect 2 "$m" show several # the library finds the id wrong, not a configuration
expect 3 "$m" deploy x --set nonsense
expect 2 "$m" scale x --worker-nodes 11 # the number comes from the command line
contains "$err" "memories: config.swarm.worker_nodes: expected at most 10 workers"
expect 1 "$m" scale full --worker-nodes 2
contains "$err" "memories: the tasks of memories-api need 3 nodes, and 2 would be left"
expect 3 "$m" autoscale alone # it is the configuration that has no target
expect 4 "$m" heal missing
expect 5 "$m" scale busy --worker-nodes 2
expect 1 "$m" services alone
expect 1 "$m" --state-dir /refused list

# Options reach the library; "--" ends them; the last of --wait and --no-wait counts.
expect 0 "$m" deploy -t standalone --provider aws -n box --set a=1 -s b=2 -k --no-wait echo
contains "$err" "standalone aws box a=1 b=2 flags 3"
expect 0 "$m" deploy --from file echo
contains "$err" "backup:file"
expect 0 "$m" deploy --from echo
expect 2 "$m" deploy
contains "$err" "--from"
expect 4 "$m" backup missing file
expect 0 "$m" state
contains "$out" "Shared State: s3://b/t"
for wrong in "frob" "push" "rekey x" "init /place" "pull x --passphrase-file -" "pull --from-cache" \
    "leave --from-cache" "push x --allow-data-loss" "reset x"; do
    # shellcheck disable=SC2086
    expect 2 "$m" state $wrong
done
expect 0 env MEMORIES_STATE_PASSPHRASE=old "$m" state join /place
contains "$err" "set::old
join:/place:old"
expect 2 env MEMORIES_STATE_PASSPHRASE=old "$m" state rekey
contains "$err" "no terminal to ask for the new passphrase"
echo new | MEMORIES_STATE_PASSPHRASE=old "$m" state rekey --passphrase-file - 2>&1 | finds '^rekey::new$'
equal "$("$m" __complete state pu | cut -f1 | xargs)" "pull push"
expect 0 "$m" defragment x
contains "$out" "node1  3.0 MiB  0.5 MiB"
expect 0 "$m" backup x file
contains "$out" "Backup: file
Bytes: 7
Revision: 3"
expect 5 "$m" restore busy file
expect 0 "$m" deploy --no-wait --wait -- echo
contains "$err" "consensus local - flags 0"
expect 0 "$m" start x --no-wait
contains "$out" "starting"
expect 0 "$m" scale echo --worker-nodes 3 --group manager=5 --worker-nodes 8 --group spare=0 --no-wait
contains "$err" "worker=8 manager=5 spare=0 flags 2"
expect 0 "$m" heal echo --node manager-1 --node worker-2 --force-new-cluster manager-3
contains "$err" "manager-1 worker-2 force manager-3 flags 0"
expect 0 "$m" heal echo --no-wait
contains "$err" "force - flags 2"
expect 0 "$m" rollback echo 12 --allow-data-loss
contains "$err" "release 12 flags 4"
for number in 0 v2 1.5 4294967296; do
    expect 2 "$m" rollback echo "$number"
    contains "$err" "is not a release number"
done
expect 0 "$m" rotate echo --ca --no-wait
contains "$err" "rotate 1 flags 2"
expect 0 "$m" autoscale echo --once --dry-run --interval 1m --period 5m
contains "$err" "interval 60 period 300 flags 3"
expect 0 "$m" autoscale echo --once
contains "$err" "interval 0 period 0 flags 1"
expect 0 "$m" metrics echo --start 2026-02-25T01:00:00+01:00
contains "$err" "2026-02-25T00:00:00Z"
expect 0 "$m" --state-dir /empty list --json
equal "$(echo "$out" | tr -d ' \n')" "[]"
