#!/bin/sh
# backup_cloud.sh - the backups of a node on a simulated cloud, and of a cluster, are proven on this machine
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
cloud_alone
. "$srcdir/tests/end_to_end/lib/agent.sh"
. "$srcdir/tests/end_to_end/lib/agent_backups.sh"

# In the place of ssh and the far sudo: the last argument is for a shell, whose /var/lib/memories is a directory here.
mkdir "$test_dir/bin" "$test_dir/far"
cat >"$test_dir/bin/ssh" <<END
#!/bin/sh
case \$* in *list-units*) echo "workload running 0 0 1767225600 60" && exit ;; esac
while [ \$# -gt 1 ]; do shift; done
exec sh -c "\$(printf '%s' "\$1" | sed "s,/var/lib/memories,$test_dir/far,")"
END
printf '#!/bin/sh\n[ "$1 $2" = "-n --" ] && shift 2 && exec "$@"\n' >"$test_dir/bin/sudo"
chmod +x "$test_dir/bin/ssh" "$test_dir/bin/sudo"
PATH=$test_dir/bin:$PATH
echo green >"$test_dir/far/colour"

cat >"$test_dir/one.yaml" <<END
topology: standalone
provider: aws
name: one
config:
  key_name: operator
  instance_type: t3.small
  healing: false
  network: {operators: [203.0.113.0/24]}
  workload:
    command: [sh, -c, "cp colour $test_dir/seen; exec sleep infinity"]
    backup: {before: ["true"]}
  backup: {every: 1d, to: "$vault"}
END

echo "a workload that was written for a machine of its own does not run beside this one's files"
start_aws
expect 0 memories deploy "$test_dir/one.yaml"
id=$(memories show one --json | jq -r .id)
export MEMORIES_PROVIDER=aws MEMORIES_MACHINE_ROOT="$test_dir/missing"
on_day 0
await_event "the backup file is intact, but this machine can't isolate the restore test's programs"
[ ! -e "$test_dir/seen" ] || fail "the workload has run here"

echo "unless that is allowed; the cloud's own keys are left out, and nothing is created there"
expect 0 memories update one --set backup.prove_isolation=process
wait_until 60 state_is .backup.proven_number 1
equal "$(cat "$test_dir/seen")" green
agent_stop
equal "$(cloud_look calls | grep -o RunInstances | wc -l)" 1
expect 0 memories delete one
unset MEMORIES_PROVIDER

command -v etcd >/dev/null && command -v etcdctl >/dev/null || skip_rest "etcd or etcdctl is not installed"
echo "a cluster's backup takes no lease, and still tells its reason"
expect 0 memories deploy "$srcdir/examples/consensus.yaml" --provider local --name one --set isolation=process \
    --set healing=false --set "backup={every: 1d, to: \"$vault\"}"
id=$(memories show one --json | jq -r .id)
(eval "$(memories env one)" && etcdctl --command-timeout 60s put colour green)
on_day 0
wait_until 90 state_is .backup.proven_number 1
await_event "creating the backup that is due every 1d"
agent_stop
