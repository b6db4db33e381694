#!/bin/sh
# guide.sh - examples/django goes through versions and a backup on this machine, and by docs/guide/cloud.md to the simulator of AWS
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
. "$srcdir/tests/end_to_end/lib/guide.sh"
. "$srcdir/tests/end_to_end/lib/django.sh"
command -v curl >/dev/null || skip "curl is not installed"

aws_machines
refuse_logins # these machines have no sshd
start_aws
copy_django "$test_dir/work"
cd "$test_dir/work"
sed -i /domain/d memories.yaml # none leads here

# greets DEPLOYMENT TEXT
greets() {
    eval "$(memories env "$1")"
    equal "$(curl -s "$MEMORIES_ENDPOINT/visit")" "$2"
}

# update_fails PART…
update_fails() {
    expect 1 memories update shop memories.yaml --quiet
    for part in "$@" "was rolled back to its last working configuration, and is healthy"; do contains "$err" "$part"; done
}

echo "two versions"
expect 0 memories deploy memories.yaml
greets shop "Hello, visitor 1"
contains "$(memories run shop -- python manage.py showmigrations shop)" "[X] 0001_initial"
sed -i s/Hello/Welcome/ shop/urls.py
expect 0 memories plan shop memories.yaml
contains "$out" "files: 0 added, 1 changed, 0 removed
   changed shop/urls.py"
expect 0 memories update shop memories.yaml
greets shop "Welcome, visitor 2"

echo "a broken migration, and a broken worker"
echo 'raise SystemExit("no such table")' >shop/migrations/0002_broken.py
update_fails "node1: the release command failed with exit code 1" "no such table"
rm shop/migrations/0002_broken.py
sed -i 's/^import time/import tim/' worker.py
update_fails "worker on node1" "No module named 'tim'"
sed -i 's/^import tim/import time/' worker.py
greets shop "Welcome, visitor 3"

echo "a rollback, and a backup"
memories releases shop | finds '^2 (current) .* update: workload.directory'
expect 0 memories rollback shop 1
greets shop "Hello, visitor 4"
expect 0 memories backup shop ../shop.backup
expect 0 memories delete shop
expect 0 memories deploy --from ../shop.backup
greets shop "Hello, visitor 5"
expect 0 memories delete shop

echo "a cloud"
open_guide docs/guide/cloud.md
instead staging.example.org null
instead 'hosts: null' 'login_key: false' # otherwise the failed login of the database's check is a fault
follow_to deploy
greets shop-staging "Welcome, visitor 1"
sed -i s/Welcome/Greetings/ shop/urls.py
follow_to update
greets shop-staging "Greetings, visitor 2"
finish_guide
equal "$(memories list --json)" '[]'
aws_is state '{}'
equal "$(find "$MEMORIES_STATE_DIR/bundles" -type f -size +0)" ''
