#!/bin/sh
# transfer.sh - a backup takes the notes of all spaces, and their tokens, from a standalone to a consensus and back
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/server.sh"
. "$srcdir/tests/end_to_end/lib/transfer.sh"
command -v etcd >/dev/null || skip "etcd is not installed (apt-get install etcd-server)"

cd "$test_dir" || exit 1
server_file standalone >standalone.yaml
server_file consensus >consensus.yaml
nothing_is_left() { prints_nothing find "$MEMORIES_STATE_DIR/restores" -mindepth 1; }

expect 0 memories deploy standalone.yaml --name small
connect small
first=$MEMORIES_SERVER_TOKEN of_ann=$MEMORIES_SERVER_TOKEN_ANN
write_notes
last=$(revision) notes=$(all_notes)
expect 0 memories backup small small.backup
lacks -a "$first" <small.backup
echo 'a long passphrase' >passphrase
expect 0 memories backup small sealed.backup --passphrase-file passphrase

echo "a backup of an earlier release has no tokens: they come from the state directory"
python3 - <<'END'
import hashlib, json
line, header, data = open("small.backup", "rb").read().split(b"\n", 2)
header = {key: value for key, value in json.loads(header).items() if "token" not in key and key != "has_server"}
rest = json.dumps(header).encode() + b"\n" + data
open("earlier.backup", "wb").write(line[:-64] + hashlib.sha256(rest).hexdigest().encode() + b"\n" + rest)
END
expect 0 memories deploy consensus.yaml --from earlier.backup --name early \
    --set 'server.gateway.tokens=[{name: ann, right: write, space: "*"}]'
contains "$err" "ann keeps its value, but will grant the access right write in all spaces \
instead of the access right write in the space ann"
equal "$(cat "$MEMORIES_STATE_DIR"/secrets/consensus-*/tokens/ann)" "$of_ann"
expect 0 memories delete early
expect 0 memories delete small

echo "what has no place is named before anything is created"
expect 1 memories deploy consensus.yaml --from small.backup --set 'server.gateway.tokens=[]'
contains "$err" "the token with the name ann"
contains "$err" --allow-data-loss
expect 3 memories deploy consensus.yaml --from small.backup --set server=null
contains "$err" "is a backup of topology standalone, not consensus"
memories list | lacks consensus
nothing_is_left

echo "into a consensus, although the command is killed"
libexec_before=$MEMORIES_LIBEXEC_DIR
without_watchdog
memories deploy consensus.yaml --from sealed.backup --passphrase-file passphrase --name large >killed 2>&1 &
wait_until 60 memories show large >/dev/null 2>&1
kill -KILL $!
wait $! || :
MEMORIES_LIBEXEC_DIR=$libexec_before
finds "6 notes in 3 spaces: ann 2, bob 2, default 2" <killed
expect 0 memories resume large
contains "$err" "the server has the backup's 6 notes"
connect large
equal "$MEMORIES_SERVER_TOKEN $MEMORIES_SERVER_TOKEN_ANN" "$first $of_ann"
equal "$(all_notes)" "$notes"
equal "$(token=$of_ann call GET "/v1/memories/a?revision=$last")" 200
recalls Hail a
remember new 'Sun on the rye'
[ "$(revision)" -gt "$last" ] || fail "revision $(revision) follows $last"
touch -d '2 minutes ago' "$MEMORIES_STATE_DIR"/restores/copy.* # of the killed command; a later one removes them

echo "and back, without the keys that others have put into etcd"
equal "$(call DELETE '/v1/memories/b?space=bob')" 200
last=$(revision) notes=$(all_notes)
for key in mine gone; do etcdctl put $key 1 >/dev/null; done
etcdctl del gone >/dev/null
expect 0 memories backup large large.backup
expect 1 memories deploy standalone.yaml --from large.backup --name again
contains "$err" "the keys of etcd that are not notes (1)"

echo "elsewhere the tokens stay valid, although their values can't be read"
python3 - <<'END'
import hashlib, json
line, header, data = open("large.backup", "rb").read().split(b"\n", 2)
header = json.loads(header)
header.update(sealed_tokens="of another key", deployment_id="elsewhere")
rest = json.dumps(header).encode() + b"\n" + data
open("foreign.backup", "wb").write(line[:-64] + hashlib.sha256(rest).hexdigest().encode() + b"\n" + rest)
END
expect 0 memories deploy standalone.yaml --from foreign.backup --name again --allow-data-loss
contains "$err" "not transferred: the keys of etcd"
contains "$err" "the token ann stays valid"
connect again
MEMORIES_SERVER_TOKEN=$first
equal "$(all_notes)" "$notes"
remember newer 'Rain on the rye'
[ "$(revision)" -gt "$last" ] || fail "revision $(revision) follows $last"

echo "restore crosses too, and is rolled back if the server has other counts"
connect large
mkdir wrong
cp -P "$MEMORIES_LIBEXEC_DIR"/* wrong
rm wrong/memories-transfer
cat >wrong/memories-transfer <<END
#!/bin/sh
"$MEMORIES_LIBEXEC_DIR/memories-transfer" "\$@" || exit
for word; do case \$word in --scratch=*) sed -i 's/"digest":"/&0/' "\${word#*=}/report.json" ;; esac; done
END
chmod +x wrong/memories-transfer
expect 1 env MEMORIES_LIBEXEC_DIR="$test_dir/wrong" memories restore large small.backup --yes
contains "$err" "differs from the backup"
connect large
equal "$(all_notes)" "$notes"
expect 0 memories restore large small.backup --yes
connect large
all_notes | lacks Sun
nothing_is_left
