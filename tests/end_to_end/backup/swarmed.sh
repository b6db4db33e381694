#!/bin/sh
# swarmed.sh - the notes and the volumes of a swarm in a file, back into it, and into a smaller swarm, with real Docker Engines
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
need_swarm

backup=$test_dir/one.backup

# A service that notes each start in its volume, and ends if that has a file `broken`; with an argument it shows the first
# line of that file.
cat >"$test_dir/keeper.c" <<'END'
#include <signal.h>
#include <stdio.h>
#include <unistd.h>

int main(int count, char **words)
{
    char line[256];
    FILE *file = fopen(count > 1 ? words[1] : "/data/starts", count > 1 ? "r" : "a");
    if (!file)
        return 1;
    if (count > 1)
        return fgets(line, sizeof line, file) && puts(line) > 0 ? 0 : 1;
    if (!access("/data/broken", F_OK))
        return 1;
    signal(SIGTERM, _exit);
    fputs("started\n", file);
    fclose(file);
    for (;;)
        pause();
}
END
# shellcheck disable=SC2086 # the compiler may be several words
$CC -O1 -static -o "$test_dir/keeper" "$test_dir/keeper.c"
sh "$srcdir/server/image.sh" "$test_dir/keeper" "$test_dir/keeper.tar" keeper:1

# configuration WORKERS NODE - a swarm with a service that keeps data on that node, and one that does on all workers
configuration() {
    cat <<END
topology: swarmed
provider: local
name: one
config:
  swarm: {manager_nodes: 1, worker_nodes: $1, min_nodes: 1}
  update: {watch_s: 2}
  services:
    - {name: db, image: keeper, image_archive: $test_dir/keeper.tar, placement: {node: $2}, volumes: [{name: data, path: /data}]}
    - {name: cache, image: keeper, image_archive: $test_dir/keeper.tar, mode: global, placement: {role: worker},
       volumes: [{name: cache, path: /data}]}
END
}
# volume NODE NAME - its directory on this machine
volume() { echo "$MEMORIES_STATE_DIR/local/$id/nodes/$1/data/docker/volumes/$2/_data"; }
# tree DIRECTORY - everything about the files in it
tree() {
    (cd "$1" && find . ! -name starts -printf '%P %y %m %U %G %n %l %s %TY-%Tm-%Td\n' | sort &&
        find . -type f ! -name starts -exec sha256sum {} + | sort)
}
# well - the services run, and of backups nothing is left in the engines or here
well() {
    wait_until 60 is_running
    for node in manager-1 worker-1; do
        equal "$(pick '[c for c in d if "/memories-volumes" in c["Names"]]' "$(engine $node '/containers/json?all=1')")" "[]"
        case $(engine $node /images/json) in *memories-volumes*) fail "an image is left on $node" ;; esac
    done
    [ ! -d "$MEMORIES_STATE_DIR/restores" ] || equal "$(ls "$MEMORIES_STATE_DIR/restores")" ""
}

configuration 2 worker-2 >"$test_dir/one.yaml"
sed '/^  services:/,$d' "$test_dir/one.yaml" >"$test_dir/empty.yaml"
expect 0 memories deploy "$test_dir/empty.yaml" --json
id=$(pick 'd["deployment_id"]' "$out")
secrets=$MEMORIES_STATE_DIR/secrets/$id
# make_volume NAME OPTIONS - on worker-2, before a service wants it
make_volume() {
    contains "$(engine worker-2 /volumes/create -H 'Content-Type: application/json' \
        -d "{\"Name\": \"$1\", \"Labels\": {\"team\": \"green\"}, \"DriverOpts\": $2}")" "$1"
}
labels() { pick 'd["Labels"]' "$(engine worker-2 "/volumes/$1")"; }
make_volume data '{}'
with_server() { cat && echo "  server: {replicas: 2}"; }
with_server <"$test_dir/one.yaml" >"$test_dir/both.yaml"

echo "the server goes unasked only as long as it has no notes"
expect 0 memories plan --deployment one "$test_dir/one.yaml" --json
equal "$(pick 'd.get("data_loss") or None' "$out")" None
notes_work saved
expect 1 memories update one "$test_dir/one.yaml"
contains "$err" "the server is removed, and its volume memories-db has 1 note"
expect 0 memories update one "$test_dir/both.yaml"
meet_server
database=$(containers memories-db) readers=$(containers memories-api)
data=$(volume worker-2 data)
[ -s "$data/starts" ] || fail "the service has written nothing into $data"
mkdir -m 0751 "$data/a b"
echo green >"$data/a b/colour"
ln "$data/a b/colour" "$data/hard"
ln -s "/nowhere/../x" "$data/soft"
head -c 9000000 /dev/urandom >"$data/large"
long=$(printf '%0200d' 7)
mkdir -p "$data/$long/$long"
echo long >"$data/$long/$long/$long"
printf umlaut >"$data/$(printf 'new\nline \303\274')"
chmod 0640 "$data/hard"
chown -h 12:34 "$data/hard" "$data/soft"
touch -d 2001-02-03 "$data/large"
for node in 1 2; do echo "of worker-$node" >"$(volume worker-$node cache)/name"; done
before=$(tree "$data")

echo "the file has the volumes of all nodes"
expect 0 memories backup one "$backup" --json
equal "$(pick 'd["volumes"], d["notes"]' "$out")" "(4, 1)"
well
equal "$(containers memories-db)" "$database"
equal "$(ls "$(volume worker-1 memories-db)")" notes
equal "$(tree "$data")" "$before"
equal "$(pick 'd["keep"]' "$out")" "[]"
header=$(sed -n '2{p;q}' "$backup")
skip=$(pick 'd["bundles"][0]["bytes"]' "$header")
tail -n +3 "$backup" | tail -c +$((skip + 1)) | tar -tf - >"$test_dir/members"
equal "$(grep '^worker-1/memories-db/.' "$test_dir/members" | cut -d / -f 3 | sort -u)" notes.snapshot
equal "$(cut -d / -f 1,2 "$test_dir/members" | sort -u | grep /.)" "worker-1/cache
worker-1/memories-db
worker-2/cache
worker-2/data"

echo "they come back"
rm -r "$data/a b" "$data/large"
echo red >"$data/other"
echo other >"$(volume worker-1 cache)/name"
notes_work later
expect 0 memories restore one "$backup"
replicas_answer /v1/memories/saved 200
replicas_answer /v1/memories/later 404
notes_work restored
equal "$(containers memories-api)" "$readers"
expect 0 memories update one "$test_dir/one.yaml" --allow-data-loss
well
equal "$(tree "$data")" "$before"
equal "$(cat "$(volume worker-1 cache)/name")" "of worker-1"
equal "$(labels data)" "{'team': 'green'}"
expect 0 memories exec one --service db -- /keeper "/data/a b/colour"
contains "$out" green

echo "a hostile archive changes nothing"
python3 - "$backup" "$test_dir" <<'END'
import hashlib, io, json, sys, tarfile
header = json.loads(open(sys.argv[1], "rb").read().split(b"\n", 2)[1])
del header["bundles"]
head = json.dumps(header).encode() + b"\n"
def member(name, kind=tarfile.REGTYPE, link=""):
    info = tarfile.TarInfo(name)
    info.type, info.linkname, info.devmajor, info.devminor = kind, link, 1, 3
    return info
volume = member("worker-2/data", tarfile.DIRTYPE)
cases = {
    "parent": [volume, member("worker-2/data/../../etc/passwd")],
    "link": [volume, member("worker-2/data/x", tarfile.LNKTYPE, "etc/passwd")],
    "device": [volume, member("worker-2/data/null", tarfile.CHRTYPE)],
    "stray": [member("etc/passwd")],
    "elsewhere": [member("worker-1/other", tarfile.DIRTYPE)],
    "damaged": None,
    "broken": [volume, member("worker-2/data/broken")],
}
for name, members in cases.items():
    data = io.BytesIO()
    if members:
        with tarfile.open(fileobj=data, mode="w", format=tarfile.PAX_FORMAT) as archive:
            for info in members:
                archive.addfile(info)
    body = data.getvalue() or b"no archive" * 100
    digest = hashlib.sha256(head + body).hexdigest()
    with open(f"{sys.argv[2]}/{name}.backup", "wb") as file:
        file.write(b"memories-backup 1 %020d %s\n" % (len(body), digest.encode()) + head + body)
END
starts=$(wc -l <"$data/starts")
for case in "parent:points outside its volume" "link:points outside its volume" "device:device files" "stray:belongs to no volume" \
    "elsewhere:no configured service uses any" "damaged:not a tar archive"; do
    memories restore one "$test_dir/${case%%:*}.backup" >"$test_dir/out" 2>&1 && fail "$case was restored"
    contains "$(cat "$test_dir/out")" "${case#*:}"
done
equal "$(tree "$data")" "$before"
equal "$(wc -l <"$data/starts")" "$starts"

echo "what the engine does not keep is left alone"
mkdir "$test_dir/elsewhere"
make_volume other "{\"type\": \"none\", \"o\": \"bind\", \"device\": \"$test_dir/elsewhere\"}"
sed 's/{name: data, path: \/data}/&, {name: other, path: \/other}/' "$test_dir/one.yaml" >"$test_dir/other.yaml"
expect 0 memories update one "$test_dir/other.yaml"
echo mine >"$test_dir/elsewhere/file"
expect 0 memories backup one "$test_dir/other.backup"
starts=$(wc -l <"$data/starts")
expect 1 memories restore one "$test_dir/other.backup"
contains "$err" "volume other on worker-2 can't be restored: its content is stored by $test_dir/elsewhere"
equal "$(wc -l <"$data/starts")" "$starts"
expect 0 memories restore one "$backup"
well
equal "$(tree "$data")" "$before"

echo "data that do not work make room for the former ones"
others=$(ls -i "$(volume worker-1 cache)/name")
expect 1 memories restore one "$test_dir/broken.backup"
contains "$err" "the restored data does not work"
well
equal "$(tree "$data")" "$before"
equal "$(labels data)" "{'team': 'green'}"
equal "$(ls -i "$(volume worker-1 cache)/name")" "$others"
equal "$(cat "$test_dir/elsewhere/file")" mine
expect 0 memories update one "$test_dir/one.yaml"

echo "stopped on the way, it leaves nothing"
truncate -s 2G "$data/hole" # which an engine sends in full: it takes a while
memories backup one "$test_dir/stopped" >"$test_dir/out" 2>&1 &
saves=$!
is_reading() { engine worker-2 '/containers/json?all=1' | finds /memories-volumes; }
wait_until 60 is_reading
kill -TERM $saves
wait $saves && fail "it was not stopped"
well
[ ! -e "$test_dir/stopped" ] || fail "there is a backup"

echo "killed on the way, a manager starts the services again"
without_watchdog
starts=$(wc -l <"$data/starts")
memories backup one "$test_dir/killed" >"$test_dir/out" 2>&1 &
wait_until 60 is_reading
kill -KILL $!
has_started_again() { [ "$(wc -l <"$data/starts")" = $((starts + 1)) ]; }
wait_until 60 has_started_again
expect 0 memories resume one
well
has_started_again || fail "resume has replaced the task"
memories backup one "$test_dir/killed" >"$test_dir/out" 2>&1 &
wait_until 60 is_reading
kill -KILL $!
wait $! || :
expect 0 memories restore one "$backup"
well
equal "$(tree "$data")" "$before"

echo "killed on the way, it goes on"
crashing=$builddir/tests/end_to_end/memories-crash
for point in 7 10; do
    [ -x "$crashing" ] || break
    (MEMORIES_CRASH_AT=$point "$crashing" restore one "$backup" >"$test_dir/out" 2>&1; exit $?) 2>/dev/null || :
    expect 0 "$crashing" resume one
    well
    equal "$(tree "$data")" "$before"
done

echo "a smaller swarm out of the file"
expect 0 memories delete one
configuration 1 worker-2 >"$test_dir/small.yaml"
# The image comes out of the backup.
configuration 1 worker-1 | with_server |
    sed "s|$test_dir/keeper.tar|bundle:$(pick 'd["bundles"][0]["digest"]' "$header")|" >"$test_dir/bound.yaml"
memories deploy "$test_dir/small.yaml" --from "$backup" >"$test_dir/out" 2>&1 && fail "there is no worker-2"
expect 0 memories deploy "$test_dir/bound.yaml" --from "$backup" --json
id=$(pick 'd["deployment_id"]' "$out")
secrets=$MEMORIES_STATE_DIR/secrets/$id
meet_server
replicas_answer /v1/memories/saved 200
well
equal "$(tree "$(volume worker-1 data)")" "$before"
equal "$(cat "$(volume worker-1 cache)/name")" "of worker-1"
expect 0 memories exec one --service db -- /keeper "/data/a b/colour"
contains "$out" green
