#!/bin/sh
# keys.sh - what the keys of a swarm's nodes open, on real Docker Engines
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
need_swarm
command -v openssl >/dev/null || skip "openssl is not installed"

# The server comes as it does to nodes of another processor: from their directory, and with their HAProxy.
command -v haproxy >/dev/null || skip "haproxy is not installed"
mkdir -p "$test_dir/images/$(uname -m | sed s/aarch64/arm64/)"
sh "$srcdir/server/image.sh" --haproxy-of-node "$MEMORIES_IMAGE_DIR/memories-server" \
    "$(echo "$test_dir"/images/*)/memories-server.tar" memories-server:1
MEMORIES_IMAGE_DIR=$test_dir/images

example=$srcdir/examples/swarmed.yaml
set -- --provider local --set swarm.manager_nodes=1 --set swarm.min_nodes=1 --set swarm.worker_nodes=1 \
    --set 'config.services=[]' --set config.server.replicas=1 --set update.watch_s=2
expect 0 memories deploy "$example" "$@" --name small --json
id=$(pick 'd["deployment_id"]' "$out")
secrets=$MEMORIES_STATE_DIR/secrets/$id
manager=$secrets/nodes/manager-1

# opens NODE CERTIFICATE KEY - whether the engine answers this client; only a refusal in the handshake counts as one
opens() {
    code=0
    engine "$1" /info --cert "$2" --key "$3" >"$test_dir/info" 2>"$test_dir/curl" || code=$?
    case $code in
    0) grep -q ServerVersion "$test_dir/info" ;;
    35 | 55 | 56) return 1 ;;
    *) fail "curl ended with $code: $(cat "$test_dir/curl")" ;;
    esac
}
# The certificate that the manager's engine shows
served() {
    address=$(pick "next(r['outputs']['address'] for r in d['resources'] if r.get('node') == 'manager-1')" \
        "$(memories show "$id" --json)")
    # The engine hangs up on a client without a certificate.
    { timeout 60 openssl s_client -connect "$address:2376" </dev/null 2>/dev/null || :; } | openssl x509
}

for each in manager-1 worker-1; do
    opens "$each" "$secrets/client.crt" "$secrets/client.key" || fail "$each refuses the deployment's client"
    if opens "$each" "$manager.crt" "$manager.key"; then fail "the manager's key opens the engine of $each"; fi
done

# An earlier version made certificates for managers that are good for clients too. They stay until something else is
# changed, and the next update brings others.
names=$(openssl x509 -in "$manager.crt" -noout -ext subjectAltName | sed -n 's/IP Address/IP/g; 2s/ //gp')
printf 'extendedKeyUsage=serverAuth,clientAuth\nsubjectAltName=%s\n' "$names" >"$test_dir/wide"
openssl req -new -key "$manager.key" -subj /O=memories/CN=manager-1 2>/dev/null |
    openssl x509 -req -CA "$secrets/ca.crt" -CAkey "$secrets/ca.key" -CAcreateserial -CAserial "$test_dir/serial" \
        -days 800 -extfile "$test_dir/wide" -out "$test_dir/wide.crt" 2>/dev/null
cp "$test_dir/wide.crt" "$manager.crt"
cp "$manager.key" "$test_dir/wide.key"
opens worker-1 "$test_dir/wide.crt" "$test_dir/wide.key" || fail "the certificate of an earlier version is none"
running=$(engine_pid manager-1)
expect 0 memories resume "$id"
equal "$(engine_pid manager-1)" "$running"
equal "$(cat "$manager.crt")" "$(cat "$test_dir/wide.crt")"
expect 0 memories update "$id" "$example" "$@"
equal "$(served)" "$(cat "$manager.crt")"
case $(openssl x509 -in "$manager.crt" -noout -ext extendedKeyUsage) in
*Client*) fail "the manager still has a client's certificate" ;;
esac
if opens worker-1 "$manager.crt" "$manager.key"; then fail "the manager's new key opens an engine"; fi
running=$(engine_pid manager-1)
expect 0 memories update "$id" "$example" "$@"
equal "$(engine_pid manager-1)" "$running"

# A token comes and goes by an update, while the database goes on.
notes_work first
database=$(containers memories-db)
expect 0 memories update "$id" "$example" "$@" --set 'config.server.gateway.tokens=[{name: ann, right: read}]'
server_token=$(pick 'd["variables"]["MEMORIES_SERVER_TOKEN_ANN"]' "$(memories env "$id" --json)")
replicas_answer /v1/memories/first 200
expect 0 memories update "$id" "$example" "$@"
replicas_answer /v1/memories/first 401
replica_before=$(containers memories-api)
expect 0 memories resume "$id"
equal "$(containers memories-db) $(containers memories-api)" "$database $replica_before"

# New keys, and a new authority: what the old one signed opens nothing any more.
cp -r "$secrets" "$test_dir/old"
expect 0 memories rotate "$id"
equal "$(served)" "$(cat "$manager.crt")"
if cmp -s "$manager.key" "$test_dir/old/nodes/manager-1.key"; then fail "the manager has its old key"; fi
if cmp -s "$secrets/groups/worker.key" "$test_dir/old/groups/worker.key"; then fail "the workers have their old key"; fi
opens worker-1 "$test_dir/old/client.crt" "$test_dir/old/client.key" || fail "the client's old key is refused too early"
of_swarm() { pick "$1" "$(engine manager-1 /swarm)"; }
root=$(of_swarm 'd["TLSInfo"]["TrustRoot"]')
expect 0 memories rotate "$id" --ca
# The swarm's own authority is a new one too: each manager has had the old one's key.
different "$(of_swarm 'd["TLSInfo"]["TrustRoot"]')" "$root" "the swarm has its old authority"
equal "$(of_swarm 'd["Spec"]["CAConfig"]["ForceRotate"], d["RootRotationInProgress"]')" "(1, False)"
equal "$(served)" "$(cat "$manager.crt")"
for each in manager-1 worker-1; do
    opens "$each" "$secrets/client.crt" "$secrets/client.key" || fail "$each refuses the deployment's client"
    if opens "$each" "$test_dir/old/client.crt" "$test_dir/old/client.key"; then fail "the client's old key opens $each"; fi
    if opens "$each" "$test_dir/wide.crt" "$test_dir/wide.key"; then fail "a manager's old key opens $each"; fi
done
wait_until 60 holds 'd["message"] == "2 of 2 nodes are healthy"' status
notes_work rotated
replicas_answer /v1/memories/first 200

# A node that leaves knows no join token that works. The swarm's settings stay as they are.
tokens=$(of_swarm 'set(d["JoinTokens"].values())') settings=$(of_swarm 'd["Spec"]')
expect 1 memories heal "$id" --node worker-1
contains "$err" "save the notes with memories backup"
replicas_answer /v1/memories/first 200
expect 0 memories heal "$id" --node worker-1 --allow-data-loss
notes_work healed
equal "$(of_swarm "len($tokens | set(d['JoinTokens'].values()))")" 4
equal "$(of_swarm 'd["Spec"]')" "$settings"
