#!/bin/sh
# files.sh - what a standalone node holds in a file, and back: links, holes, modes and owners, and hostile archives
. "${srcdir:-.}/tests/env.sh"
command -v python3 >/dev/null || skip "python3 is not here to make archives"

backup=$test_dir/one.backup
cat >"$test_dir/one.yaml" <<END
topology: standalone
provider: local
name: one
config:
  isolation: process
  workload:
    command: [sh, -c, "test ! -e bad || exit 3; echo started >>%d/starts; exec sleep infinity"]
    environment: {PASSWORD: hunter2}
    files: [{path: "%d/conf", content: a}, {path: "%d/etc/$(printf %0120d 0)", content: b}]
END
data() { memories show one --json | python3 -c 'import json, sys
print(next(r["outputs"]["data_directory"] for r in json.load(sys.stdin)["resources"] if r.get("node")))'; }
# tree DIRECTORY - everything about the files in it but the times; restored files get a new lineage
tree() {
    (cd "$1" && find . ! -name starts ! -name .memories-lineage -printf '%P %y %m %U %G %n %l %s\n' | sort &&
        find . -type f ! -name starts ! -name .memories-lineage -exec sha256sum {} + | sort)
}
runs() { equal "$(memories status one --json | python3 -c 'import json, sys; print(json.load(sys.stdin)["status"])')" running; }

expect 0 memories deploy "$test_dir/one.yaml"
directory=$(data)
mkdir -m 0751 "$directory/a b"
echo text >"$directory/a b/file"
ln "$directory/a b/file" "$directory/hard"
ln -s "/nowhere/../x" "$directory/soft"
truncate -s 20M "$directory/sparse"
printf 'umlaut' >"$directory/$(printf 'new\nline')"
chmod 0640 "$directory/hard"
[ "$(id -u)" != 0 ] || chown 12:34 "$directory/hard"
before=$(tree "$directory")

echo "the file has all of it, and no secret in clear"
expect 0 memories backup one "$backup"
runs
[ "$(stat -c %s "$backup")" -lt 1000000 ] || fail "the hole was written out"
if finds hunter2 "$backup"; then fail "the password is in the backup"; fi
equal "$(tree "$directory")" "$before"

echo "it comes back"
rm -r "$directory/a b" "$directory/sparse"
echo other >"$directory/other"
expect 0 env TAR_OPTIONS=--exclude=\* "$(command -v memories)" restore one "$backup"
runs
equal "$(tree "$directory")" "$before"
[ "$(du -k "$directory/sparse" | cut -f 1)" -lt 1000 ] || fail "the hole has been filled"
equal "$(find "$directory/.." -maxdepth 1 -name 'data.*' -printf %f)" data.former
contains "$err" "the previous data is kept in $directory.former"
equal "$(cat "$directory.former/other")" other

echo "such copies don't pile up"
expect 0 memories restore one "$backup"
equal "$(find "$directory/.." -maxdepth 1 -name 'data.*' -printf %f)" data.former
equal "$(tree "$directory.former")" "$before"

echo "a Memories Server does not take it"
echo '{topology: standalone, provider: local, config: {isolation: process}}' >"$test_dir/server.yaml"
expect 0 memories deploy "$test_dir/server.yaml" --name server
expect 2 memories restore server "$backup"
contains "$err" "is a backup of an application"

echo "notes with a damaged header are lost, and set aside when they are given up"
notes=$(memories exec server -- pwd)/notes
expect 0 memories stop server
: >"$notes/notes.db-wal"
printf spoilt | dd of="$notes/notes.db" conv=notrunc status=none
expect 0 memories start server
contains "$err" "data is lost (notes)"
expect 0 memories heal server --allow-data-loss
contains "$(memories status server)" "Status: running"
equal "$(head -c 6 "$notes".aside-*/notes.db)" spoilt

echo "with nothing to give up, --allow-data-loss costs a heal no further status"
count_looks() { memories heal server --trace-plugin standalone "$@" 2>&1 | grep -c '"slot":"status"'; }
equal "$(count_looks --allow-data-loss)" "$(count_looks)"
expect 0 memories delete server

echo "a hostile archive changes nothing"
python3 - "$backup" "$test_dir" <<'END'
import hashlib, io, sys, tarfile
head = open(sys.argv[1], "rb").read().split(b"\n", 2)[1] + b"\n"
def member(name, kind=tarfile.REGTYPE, link="", content=b""):
    info = tarfile.TarInfo(name)
    info.type, info.linkname, info.size, info.devmajor, info.devminor = kind, link, len(content), 1, 3
    return info, content
outside = sys.argv[2] + "/outside"
cases = {
    "parent": [member("../../../outside", content=b"evil")],
    "link": [member("out", tarfile.SYMTYPE, sys.argv[2]), member("out/outside", content=b"evil")],
    "device": [member("null", tarfile.CHRTYPE)],
    "damaged": None,
}
for name, members in cases.items():
    data = io.BytesIO()
    if members:
        with tarfile.open(fileobj=data, mode="w") as archive:
            for info, content in members:
                archive.addfile(info, io.BytesIO(content))
    body = data.getvalue() or b"no archive" * 100
    digest = hashlib.sha256(head + body).hexdigest()
    with open(f"{sys.argv[2]}/{name}.backup", "wb") as file:
        file.write(b"memories-backup 1 %020d %s\n" % (len(body), digest.encode()) + head + body)
END
for case in parent link device damaged; do
    memories restore one "$test_dir/$case.backup" >"$test_dir/out" 2>&1 && fail "$case was restored"
    [ ! -e "$test_dir/outside" ] || fail "$case wrote outside"
    equal "$(tree "$directory")" "$before"
    runs
done

echo "killed on the way, it goes on"
crashing=$builddir/tests/end_to_end/memories-crash
for point in 6 11; do
    [ -x "$crashing" ] || break
    for command in backup restore; do
        (MEMORIES_CRASH_AT=$point "$crashing" $command one "$backup" >"$test_dir/out" 2>&1; exit $?) 2>/dev/null || :
        expect 0 "$crashing" resume one
        runs
        equal "$(tree "$directory")" "$before"
        equal "$(find "$test_dir" -maxdepth 1 -name 'one.backup*')" "$backup"
    done
done

echo "a new one out of the file alone"
expect 0 memories delete one
expect 0 memories deploy --from "$backup"
runs
equal "$(tree "$(data)")" "$before"

echo "the backup of an emptied node replaces only one that is empty too"
directory=$(data)
expect 0 memories stop one
find "$directory" -mindepth 1 ! -name conf ! -path "$directory/etc*" -delete # these are written at each start
equal "$(find "$directory" -type f | wc -l)" 2
mkdir "$directory/nothing"
digest=$(sha256sum "$backup")
expect 1 memories backup one "$backup"
contains "$err" "has no data, so its backup does not overwrite the existing backup $backup"
equal "$(sha256sum "$backup")" "$digest"
expect 0 memories backup one "$backup" --allow-data-loss
contains "$err" "was a backup of another deployment"
mkdir "$directory/nothing more"
expect 0 memories backup one "$backup"

echo "the backup of a new version that keeps ending tells the way back"
expect 0 memories start one
expect 1 memories update one --no-rollback --set 'workload.command=[sh, -c, "exit 3"]'
expect 1 memories backup one "$test_dir/crashing.backup"
contains "$err" "roll back to the previous configuration with: memories update"
expect 0 memories update one --rollback

echo "when a new version has spoilt the data for the former one, restore is the way out"
expect 1 memories update one --set 'workload.command=[sh, -c, "touch bad; exit 3"]'
contains "$err" "could not be rolled back to its last working configuration"
contains "$err" "if the new version has changed the data, restore the previous data with: memories restore"

echo "a workload that does not start again has its backup all the same"
expect 1 memories backup one "$test_dir/broken.backup"
contains "$err" "could not be started again"
contains "$err" "the backup was written to $test_dir/broken.backup"
contains "$(tail -n +3 "$test_dir/broken.backup" | tar -tf -)" ./bad
expect 0 memories restore one "$backup"
runs

echo "a lost node gets no data"
directory=$(data)
expect 0 memories stop one
rm -r "${directory%/data}"
expect 1 memories restore one "$backup"
contains "$err" "memories deploy --from FILE --name NEW"
contains "$err" " --node node1"
