#!/bin/sh
# release.sh - a workload's release command runs once before its version starts: also after a kill, a failure, a timeout,
# a rollback, another database and a restore
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
need_swarm
command -v tini >/dev/null || skip "tini is not installed (apt-get install tini)"
cd "$test_dir"

mkdir app
cat >app/migrate <<'END'
echo "release-$(cat version)" >>"$DATA/journal"
while [ -e "$DATA/hold" ]; do sleep 0.1; done
[ ! -e "$DATA/fail" ] || { echo "no such column, at $DATABASE_URL" >&2 && exit 7; }
END
cat >app/report <<'END'
echo report >>"$DATA/journal"
while [ -e "$DATA/hold" ]; do sleep 0.1; done
END
cat >app/serve <<'END'
echo "start-$(cat version)" >>"$DATA/journal"
exec sleep infinity
END
cat >swarm.yaml <<'END'
topology: swarmed
provider: local
name: shop
config:
  swarm: {manager_nodes: 1, worker_nodes: 0}
  update: {watch_s: 0}
  workload:
    directory: ./app
    services: {worker: sh serve}
    release: sh migrate
    jobs: {report: {at: "0 0 1 1 *", command: sh report}}
    environment: {DATA: "%d", DATABASE_URL: "postgresql://shop:%{secret:password}@first/shop"}
END
echo hunter22 >password

version() { echo "$1" >app/version; }
# journal_is WORDS - what has happened since the last call
journal_is() {
    equal "$(xargs <"$data/journal")" "$1"
    : >"$data/journal"
}
release_status() { pick "[s['status'] for s in d if s['name'] == 'memories-release']" "$(services)"; }
job_has() { holds "any(t['Status']['State'] == '$1' and t['Spec']['RestartPolicy']['Condition'] == 'none' for t in d)" engine manager-1 /tasks; }

version 1
expect 0 memories deploy swarm.yaml --secret password=password
id=$(id_in "$out")
secrets=$MEMORIES_STATE_DIR/secrets/$id
data=$(find "$MEMORIES_STATE_DIR/local/$id" -path '*/volumes/memories-workload/_data')
journal_is "release-1 start-1"
equal "$(release_status)" "[]"
expect 0 memories backup shop first.backup
journal_is "start-1"

echo "a killed update leaves the command running, and resume takes its outcome"
version 2
: >"$data/hold"
memories update shop swarm.yaml >update.log 2>&1 &
wait_until 60 job_has running
kill -9 $!
wait $! || :
equal "$(release_status)" "['running']"
rm "$data/hold"
wait_until 30 job_has complete
equal "$(release_status)" "['completed']"
expect 0 memories resume shop
journal_is "release-2 start-2"

echo "a failure shows its output, and the previous version keeps running"
version 3
: >"$data/fail"
running=$(containers worker)
expect 1 memories update shop swarm.yaml
contains "$err" "the release command failed with exit code 7"
contains "$err" "no such column"
printf '%s\n' "$err" | lacks hunter22
journal_is "release-3"
equal "$(containers worker) $(release_status)" "$running []"

echo "Docker does not repeat a failed command under a new leader"
expect 1 memories update shop swarm.yaml --no-rollback
equal "$(release_status)" "['failed']"
expect 0 memories logs shop
contains "$out" "no such column"
expect 1 memories backup shop early.backup
contains "$err" "a backup would start the new version"
kill "$(engine_pid manager-1)"
wait_until 90 grep -q start-2 "$data/journal"
wait_until 30 is_running
journal_is "release-3 start-2"
rm "$data/fail"
expect 0 memories resume shop
journal_is "release-3 start-3"

echo "a command that dies with its engine is no success"
version 4
: >"$data/hold"
memories update shop swarm.yaml >update.log 2>&1 &
wait_until 60 job_has running
wait_until 30 test -s "$data/journal"
kill -9 $!
wait $! || :
kill -9 "$(engine_pid manager-1)"
wait_until 90 grep -q start-3 "$data/journal"
equal "$(release_status)" "['unknown']"
expect 1 memories resume shop
contains "$err" "the release command has an unknown outcome"
journal_is "release-4 start-3"

echo "a timeout ends the command"
expect 1 memories update shop swarm.yaml --set workload.release_timeout_s=1
contains "$err" "the release command timed out after 1 s"
equal "$(pick 'len(d)' "$(engine manager-1 /containers/json)")" 1
journal_is "release-4"

echo "it waits for a job"
memories run shop --job report >job.log 2>&1 &
wait_until 60 test -s "$data/journal"
expect 1 memories update shop swarm.yaml --set workload.release_timeout_s=1
contains "$err" "the release command has waited 1 s for job report"
rm "$data/hold"
wait $!
journal_is "report"

echo "a rollback does not run it; an update to earlier files does, and only warns"
expect 0 memories rollback shop 2
journal_is "start-2"
version 1
: >"$data/fail"
expect 0 memories update shop swarm.yaml
contains "$err" "this version or a later one has already succeeded"
contains "$err" "no such column"
journal_is "release-1 start-1"

echo "another database runs it, and another password does not"
echo another22 >password
expect 0 memories update shop --secret password=password
journal_is "start-1"
sed 's/@first/@second/' swarm.yaml >moved.yaml
expect 1 memories update shop moved.yaml
journal_is "release-1"
rm "$data/fail"

echo "restored data get it again"
version 3
expect 0 memories update shop swarm.yaml
expect 0 memories restore shop first.backup --yes
journal_is "release-3 start-3"

echo "a completed job of Docker's leaves the swarm running"
image=$(pick 'd["Spec"]["TaskTemplate"]["ContainerSpec"]["Image"]' "$(engine manager-1 /services/worker)")
engine manager-1 /services/create --json '{"Name": "once", "Mode": {"ReplicatedJob": {}}, "TaskTemplate": {"ContainerSpec": {
    "Image": "'"$image"'", "Command": ["true"], "Mounts": [{"Type": "bind", "Source": "/usr", "Target": "/usr", "ReadOnly": true}]}}}'
wait_until 30 holds "[s['status'] for s in d] == ['completed', 'running']" services
is_running || fail "not running: $document"
