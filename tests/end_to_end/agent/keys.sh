#!/bin/sh
# keys.sh - the keys backup and notify as a person gives them, the command agent, and what other commands show of it
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/agent.sh"

here=$(cd "$test_dir" && pwd -P)
cd "$here" || exit
mkdir project
cat >project/web.yaml <<'END'
topology: standalone
provider: local
name: web
config:
  isolation: process
  workload: {command: [sleep, "1000"]}
  backup:
    every: 1h
    to: ../backups
    prove_every: false
    passphrase: secret:seal
    copy: [./copy.sh, "%f", "secret:target", hidden-argument]
  notify: {webhook: "secret:hook"}
END
echo http://127.0.0.1:1/hidden-hook >hook
echo hidden-passphrase >seal
echo hidden-target >target
printf 'two\nlines\n' >lines

shows_no_secret() {
    expect 0 "$@"
    case $out$err in *hidden-*) fail "$* shows a secret: $out$err" ;; esac
}

# ---- An address is one that sendmail takes ----

sed 's/notify: {/&mail: [a.b@example.com, a@example.com.], /' project/web.yaml >project/dot.yaml
expect 3 memories validate project/dot.yaml
contains "$err" "config.notify.mail[1]"
case $err in *"mail[0]"*) fail "a good address is refused: $err" ;; esac

# ---- Secrets have to be given ----

expect 0 memories validate project/web.yaml
contains "$err" "warning: config.backup.passphrase: the secret seal has no value; provide it with --secret seal=FILE"
case $out$err in *"no argument contains"*) fail "a command with %f gets a note" ;; esac
expect 0 memories validate project/web.yaml --set 'backup.copy=[rclone, copy, "100%%f"]'
contains "$err" "note: config.backup.copy: no argument contains %f"
expect 3 memories deploy project/web.yaml --secret hook=hook --secret seal=seal
contains "$err" "config.backup.copy: the secret target is not given"
set -- --secret hook=hook --secret target=target
expect 3 memories deploy project/web.yaml "$@" --secret seal
contains "$err" "web.yaml:11: config.backup.passphrase: the secret seal can't be generated randomly"
expect 3 memories deploy project/web.yaml "$@" --secret seal=lines
contains "$err" "a passphrase must be a single line"
set -- "$@" --secret seal=seal
expect 3 memories deploy project/web.yaml "$@" --set 'backup.to=~/backups'
contains "$err" "config.backup.to: the path begins with ~"
expect 3 memories deploy project/web.yaml "$@" --set backup.to=vault:backups
contains "$err" "config.backup.to: expected a path on this machine, but this value looks like a URL"
expect 1 memories list --state-dir s3://bucket/state
contains "$err" "its name looks like a URL"
expect 2 memories list --trace-file vault:trace
expect 3 memories deploy project/web.yaml "$@" --set backup.every=1.5h
contains "$err" "Write a whole number followed by s, m, h or d"
equal "$(memories list --json)" '[]'

# ---- Without an agent ----

unattended='no agent is running, but the agent is needed for `backup`, `notify`; start the agent with: memories agent --install'
shows_no_secret memories deploy project/web.yaml "$@" --trace-plugin local --trace-plugin standalone
contains "$err" "note: $unattended"
expect 0 memories status web --exit-code
contains "$out" "Warning: $unattended"

shows_no_secret memories export web
contains "$out" "to: $here/backups"
contains "$out" "copy: [$here/project/copy.sh, "
echo "$out" >exported.yaml
expect 0 memories plan web exported.yaml --detailed-exitcode
expect 0 memories plan web project/web.yaml "$@" --detailed-exitcode

expect 2 memories plan web --set backup.keep=3 --detailed-exitcode
contains "$out" "change backup.keep: (none) -> 3
this changes only what the agent does"
shows_no_secret memories update web --set backup.to=elsewhere --set notify.webhook=http://127.0.0.1:1/hidden-too \
    --trace-plugin local
contains "$err" "change backup.to: $here/backups -> $here/elsewhere"
case $err in *"no agent"*) fail "the note is repeated" ;; esac
for command in events releases show; do
    shows_no_secret memories $command web --json
done

# A new deployment gets the secrets from the backup.
expect 0 memories update web project/web.yaml
expect 0 memories backup web web.backup
expect 3 memories deploy --from web.backup --name second --provider ssh --set 'hosts=[unused.invalid]'
contains "$err" "remove it with --set isolation=null"
expect 0 memories deploy --from web.backup --name second --set workload.environment.TARGET=secret:target
equal "$(memories show second --reveal seal)" hidden-passphrase
expect 0 memories stop second
expect 0 memories status second
case $out in *"no agent"*) fail "a stopped deployment needs no agent" ;; esac
expect 0 memories delete second --forget --fault local:destroy:1:failed
contains "$err" "the secrets that the machine may know: target. "

# ---- The command ----

expect 2 memories --json agent
contains "$err" "agent does not take --json"
expect 2 memories agent --install --uninstall
expect 1 env MEMORIES_LIBEXEC_DIR="$here/project" memories agent
contains "$err" "$here/project/memories-agent: can't run the agent: No such file or directory"
contains "$err" "apt-get reinstall memories,"

expect 0 memories update web --set backup=null --set notify=null --set healing.after=1h
expect 0 memories status web
contains "$out" 'Warning: no agent is running, but the agent is needed for `healing`;'
memories rollback web 2>&1 | lacks 'this update disables'
expect 0 memories rollback web
contains "$err" 'this update disables `backup`'
contains "$err" 'this update disables `notify`'

# Options reach the agent from both sides of the command, also abbreviated.
touch "$agent_log"
memories --state "$MEMORIES_STATE_DIR" agent --plug "$MEMORIES_PLUGIN_PATH" 2>>"$agent_log" &
agent_pid=$!
wait_until 20 agent_has_started 0
contains "$(tr '\0' '\n' </proc/$agent_pid/cmdline)" "--state-dir=$MEMORIES_STATE_DIR
--plugin-path=$MEMORIES_PLUGIN_PATH"
expect 5 memories agent
contains "$err" "another process already manages the deployments"
expect 0 memories status web
case $out in *"no agent"*) fail "the agent is not noticed" ;; esac
agent_stop
