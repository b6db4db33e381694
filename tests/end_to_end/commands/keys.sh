#!/bin/sh
# keys.sh - where a deployment's keys are and where they are not, and the oldest TLS that its node speaks
. "${srcdir:-.}/tests/env.sh"
command -v openssl >/dev/null || skip "openssl is not installed"

cd "$test_dir"
mkdir app
echo shipped >app/file
cat >shop.yaml <<'END'
topology: standalone
provider: local
config:
  isolation: process
  workload: {directory: app, command: [sh, -c, "echo plain-data >%d/data; exec tail -f %p/file"]}
END
umask 0
expect 0 memories deploy shop.yaml --name shop --json
secrets=$MEMORIES_STATE_DIR/secrets/$(echo "$out" | jq -r .deployment_id)
receiver=$(echo "$out" | jq -r .public_ip):8437
wait_until 60 memories exec shop -- test -s data
expect 0 memories backup shop shop.backup

echo "only the owner reads the store and the keys, whatever the umask"
equal "$(stat -c %a "$MEMORIES_STATE_DIR")" 700
prints_nothing find "$MEMORIES_STATE_DIR"/memories.* "$secrets" -perm /077

echo "each deployment has an authority of its own, with P-256"
openssl x509 -in "$secrets/ca.crt" -noout -text | finds 'NIST CURVE: P-256'
expect 0 memories deploy shop.yaml --name other --json
expect 1 cmp -s "$secrets/ca.key" "$MEMORIES_STATE_DIR/secrets/$(echo "$out" | jq -r .deployment_id)/ca.key"
expect 0 memories delete other --yes

echo "its key and the client's are in no other file, and in no arguments"
for key in "$secrets/ca.key" "$secrets/client.key"; do
    sed -n 3p "$key" >line
    equal "$(grep -ralFf line -D skip "$MEMORIES_STATE_DIR" shop.backup)" "$key"
done
sed -sn 3p "$secrets"/*.key "$secrets"/nodes/*.key >lines
ps -eww -o args | lacks -Ff lines
cat "$MEMORIES_STATE_DIR"/memories.db* | lacks -aFf lines

echo "the shipper's key is not written down"
equal "$(grep -ralE -D skip '^-----BEGIN .*PRIVATE KEY' "$MEMORIES_STATE_DIR" | sed 's|.*/||' | sort | xargs)" \
    "ca.key client.key node.key node1.key"

echo "a backup without a passphrase has its data in clear, and one with it has not"
MEMORIES_PASSPHRASE="correct horse" memories backup shop sealed.backup >/dev/null 2>&1
finds -a plain-data shop.backup
lacks -a plain-data sealed.backup

echo "the receiver speaks TLS 1.2, and not 1.1"
speaks() {
    timeout 60 openssl s_client -connect "$receiver" "$1" -cipher DEFAULT@SECLEVEL=0 -CAfile "$secrets/ca.crt" \
        -cert "$secrets/client.crt" -key "$secrets/client.key" </dev/null 2>&1
}
expect 0 speaks -tls1_2
expect 1 speaks -tls1_1
contains "$out" "alert protocol version"
expect 0 memories delete shop --yes
