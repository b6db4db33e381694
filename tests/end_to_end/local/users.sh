#!/bin/sh
# users.sh - as root, services on this machine run under their user, with what they would have on a cloud
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"

cat >"$test_dir/web.yaml" <<'END'
topology: standalone
provider: local
name: web
config:
  update: {watch_s: 0}
  workload:
    user: own
    files: [{path: "%c/sub/key", content: hidden, mode: "0600"}, {path: "%d/given/file", content: given, mode: "0600"}]
    commands: [[sh, -c, "id -un >%d/made; stat -c %%U:%%a ~ >>%d/made"]]
    command:
      - sh
      - -ec
      - |
        echo "$(id -un) $(id -Gn) $USER $(cat %c/sub/key given/file) $(stat -c %%U made)" >who
        [ "$HOME $PWD" = "%d %d" ] && getent hosts localhost && echo said >%l/own.log
        exec python3 -m http.server --bind %a 80
    ports: [80]
    health: {path: /who}
END
cat >"$test_dir/several.yaml" <<'END'
topology: standalone
provider: local
config:
  update: {watch_s: 0}
  workload:
    files: [{path: "%c/sub/key", content: hidden, mode: "0600"}]
    services:
      - {name: all, command: [sh, -c, "id -un >>shared/names; exec sleep 100000"], user: root}
      - {name: new, command: [sh, -c, "cat %c/sub/key && id -un >>shared/names; exec sleep 100000"], user: memories-test}
      - {name: known, command: [sh, -c, "cat %c/sub/key && id -un >>shared/names; exec sleep 100000"], user: daemon}
END

if [ "$(id -u)" -ne 0 ]; then
    expect 0 memories validate "$test_dir/web.yaml"
    contains "$out$err" "the service's key \`user\` is stored but has no effect"
    skip_rest "only root has other accounts"
fi
if unshare --map-root-user true 2>/dev/null; then # there is no other account
    expect 0 unshare --map-root-user memories plan "$test_dir/web.yaml" --set isolation=process --set 'workload.ports=[8080]'
    contains "$out$err" "the service's key \`user\` is stored but has no effect"
else
    skip_part "there are no user namespaces"
fi
can_isolate || skip "nodes can't have namespaces here: $why_not"
[ -x /usr/bin/python3 ] || skip "python3 is not installed for all users"

# Root without the right to mount is told so beforehand.
for command in validate plan; do
    expect 0 setpriv --bounding-set -sys_admin memories $command "$test_dir/web.yaml" --set isolation=process
    contains "$out$err" "the service's key \`user\` is stored but has no effect"
done

# A user that was not honoured, as by an earlier version, comes into effect by an update, and not by its way back.
is_run_by() { [ "$(cat "$MEMORIES_STATE_DIR"/local/*/nodes/node1/data/who)" = "$1" ]; }
expect 0 setpriv --bounding-set -sys_admin memories deploy "$test_dir/web.yaml" --set isolation=process \
    --set 'workload={user: daemon, command: [sh, -c, "umask 077; id -un >who; exec sleep 100000"]}'
expect 0 memories restart web
expect 0 memories heal web
wait_until 20 is_run_by root
expect 0 memories update web --set logging.level=info --set workload.restart=on-failure
contains "$err" "user: (none) -> daemon"
wait_until 20 is_run_by daemon
expect 0 memories update web --rollback
wait_until 20 is_run_by root
expect 0 memories delete web

has_names() { [ "$(sort "$data/shared/names" | xargs)" = "$1" ]; }
# This machine's, but for the user that rootless.sh has while it runs.
list_accounts() { grep -hv '^memories[0-9][0-9]*:' /etc/passwd /etc/group; }
accounts=$(list_accounts)
for isolation in process namespace; do
    expect 0 memories deploy "$test_dir/web.yaml" --set isolation=$isolation
    data=$(echo "$MEMORIES_STATE_DIR"/local/*/nodes/node1/data)
    equal "$(cat "$data/who")" "memories-workload memories memories-workload hiddengiven memories-workload"
    equal "$(cat "$data/made" "$data/../log/own.log" | xargs)" "root root:700 said"
    equal "$(memories exec web -- sh -c 'echo "$(id -un) $PWD $(stat -c %U .)"')" "root /run/memories-node/data memories-workload"
    expect 1 memories exec web -- setpriv --reuid memories-workload cat "$data/../node.json"

    # Root's programs read no files of the service as their own.
    equal "$(memories exec web -- sh -c 'stat -c %U:%a ~')" root:700

    # A change that restarts nothing leaves the service its files.
    expect 0 memories update web --set logging.retention_days=3
    expect 0 memories exec web -- setpriv --reuid memories-workload cat ../config/sub/key

    # Root does not write where a link of the service leads.
    mkdir -p "$test_dir/foreign"
    expect 0 memories stop web
    mv "$data/given" "$data/aside"
    ln -s "$test_dir/foreign" "$data/given"
    memories start web >/dev/null 2>&1 && fail "it has started"
    equal "$(ls "$test_dir/foreign")" ""
    mv "$data/given" "$data/link"
    mv "$data/aside" "$data/given"
    mkdir "$data/shared"
    : >"$data/shared/names"
    expect 0 memories start web
    equal "$(stat -c %U "$test_dir/foreign")" root

    # Several accounts share what another one has owned.
    expect 0 memories update web "$test_dir/several.yaml" --set isolation=$isolation
    wait_until 20 has_names "daemon memories-test root"
    expect 0 memories update web --rollback
    equal "$(cat "$data/who")" "memories-workload memories memories-workload hiddengiven memories-workload"

    # Without the key it is root, and with it again it gets what root has written.
    expect 0 memories update web --set 'workload={command: [sh, -c, "umask 077; rm who; id -un >who; exec sleep 100000"]}'
    wait_until 20 grep -qsx root "$data/who"
    expect 0 memories update web --rollback
    contains "$(cat "$data/who")" memories-workload

    equal "$(list_accounts)" "$accounts"
    expect 0 memories delete web
done

# etcd reads its keys, and the data that root has restored.
command -v etcd >/dev/null && command -v etcdctl >/dev/null || skip_rest "etcd or etcdctl is not installed"
echo '{topology: consensus, provider: local, name: kv, config: {consensus: {min_nodes: 1, user: own}}}' >"$test_dir/kv.yaml"
expect 0 memories deploy "$test_dir/kv.yaml"
expect 0 memories backup kv "$test_dir/kv.backup"
expect 0 memories restore kv "$test_dir/kv.backup"
equal "$(memories exec kv -- ps -o user:20= -C etcd)" memories-etcd
