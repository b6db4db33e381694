#!/bin/sh
# outage.sh - while the bucket is silent, refuses or is lost, a machine reaches the nodes from its cache, and puts the state back
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/hosts.sh"
. "$srcdir/tests/end_to_end/lib/bucket.sh"
hosts_network "$@"
hosts_start 1
export AWS_EC2_METADATA_DISABLED=true NO_GCE_CHECK=true AWS_REGION=us-west-2
start_bucket
cd "$test_dir"

place=s3://bucket/team passphrase="the team's passphrase"
job() { MEMORIES_STATE=$place MEMORIES_STATE_PASSPHRASE=$passphrase memories --state-dir job "$@"; }
serves() { equal "$(curl -sS --noproxy '*' -m 10 http://10.0.0.11:9000/version)" "$1"; }
refuse() { bucket_faults '{"action": "list", "kind": "error", "status": '"$1"', "code": "'"$2"'", "count": 0}'; }

mkdir app
cat >site.yaml <<'END'
topology: standalone
provider: ssh
name: site
config:
  hosts: [host1]
  workload:
    directory: app
    command: [python3, -m, http.server, "9000", --directory, "%p"]
    environment: {WORD: "secret:word"}
    ports: [9000]
    health: {path: /version}
END
echo "$passphrase" | memories state init $place --passphrase-file -
echo one >app/version
expect 0 memories deploy site.yaml
echo two >app/version
expect 0 memories update site site.yaml
word=$(memories show site --reveal word)

echo "a bad release is rolled back while the bucket refuses"
refuse 403 AccessDenied
expect 0 memories status site
contains "$err" "from this machine's cache"
expect 1 memories rollback site
contains "$err" "add --from-cache"
serves two
expect 0 memories rollback site --from-cache
serves one

echo "a backup while it is gone, and a restart while it is silent"
refuse 404 NoSuchBucket
expect 0 memories backup site ssh://host1/var/tmp/site.backup --from-cache
serves one
bucket_faults
bucket_set '{"away": true}'
expect 0 env MEMORIES_STATE_LEASE_S=4 memories restart site --service workload --from-cache
serves one
bucket_set '{"away": false}'

echo "the team gets that work, behind a backup that it has made meanwhile"
expect 0 job backup site job.backup
expect 0 memories list
contains "$err" "(made with --from-cache) are now uploaded to $place"
job releases site | finds '^3 (current)'
equal "$(job events site --last 1000 | matching -c 'from cache')" 3

echo "files that the bucket has lost keep the machine from leaving"
find "$bucket_objects" -type f -path '*files*' -delete
expect 1 memories state leave
contains "$err" "the files of 2 of the deployment's releases are missing"

echo "a bucket that has lost everything is filled again"
find "$bucket_objects" -type f -delete
expect 1 memories state leave
contains "$err" "may have the last copy"
expect 0 memories state push --from-cache
expect 0 memories state leave
rm -r job
equal "$(job show site --reveal word)" "$word"
expect 0 job rollback site
serves two
expect 0 job delete site --yes
