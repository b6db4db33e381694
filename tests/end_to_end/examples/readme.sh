#!/bin/sh
# readme.sh - the configuration in README.md gives what is said there, and is valid for the clouds too; so does the guide's
# chapter on the server
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/guide.sh"
for program in curl etcd haproxy; do command -v $program >/dev/null || skip "$program is not installed"; done

mkdir "$test_dir/work"
follow_guide README.md 1
equal "$(wc -l <notes.yaml)" 11
eval "$(memories env notes)"
expect 0 curl -sS --fail --noproxy '*' --cacert "$MEMORIES_CA_CERTIFICATE" -H "Authorization: Bearer $MEMORIES_SERVER_TOKEN" \
    -X PUT --json '{"text": "Hail"}' "$MEMORIES_SERVER_URL/v1/memories/hail"
contains "$out" '"id":"hail"'
expect 0 memories delete notes

export HOME="$test_dir" no_proxy='*'
follow_page docs/guide/server.md 9

for provider in aws gcp azure; do expect 0 memories validate notes.yaml --provider $provider; done

# The other commands for a rented server need one: first_site.sh types them.
echo "os.environ.setdefault('DJANGO_SETTINGS_MODULE', 'shop.settings')" >manage.py
cp "$srcdir/examples/django/requirements.txt" .
expect 0 sh -c "$(grep '^    memories init ' "$srcdir/README.md")"
expect 0 memories validate memories.yaml
contains "$out" "standalone on ssh"
finds 'database: postgresql' <memories.yaml
