# shellcheck shell=sh disable=SC2154 # test_dir: of tests/env.sh
# full_disk.sh - the backup of a Memories Server on a full disk; sourced after server.sh, with mounts of its own

# import_notes FIRST - a hundred notes of 8 KB; prints the status
import_notes() {
    python3 -c 'import json, sys
print(json.dumps([{"id": f"n{int(sys.argv[1]) + i}", "text": "hail " * 1600} for i in range(100)]))' "$1" >"$test_dir/notes"
    call POST /v1/memories "@$test_dir/notes"
}

# back_up_full_disk NAME NODE MIB - moves the node's data to a disk of that size, and fills it: with notes, and then to
# the last block. Afterwards the deployment `copy` runs in its place.
back_up_full_disk() {
    expect 0 memories stop "$1"
    disk=$(echo "$MEMORIES_STATE_DIR"/local/*/nodes/"$2"/data)
    cp -a "$disk" "$test_dir/data"
    mount -t tmpfs -o "size=$3m" small "$disk"
    cp -a "$test_dir/data/." "$disk"
    expect 0 memories start "$1"
    connect "$1"
    remember first "with this write the server takes its reserve"
    fallocate -l $(($(stat -f -c '%a * %S' "$disk") - 4000000)) "$disk/filling"
    stored=0
    while answer=$(import_notes $stored) && [ "$answer" -lt 300 ]; do stored=$((stored + 100)); done
    equal "$answer" 507
    [ $stored -gt 0 ] || fail "no notes have fitted"
    expect 1 dd if=/dev/zero of="$disk/rest" bs=4k
    expect 0 memories backup "$1" "$test_dir/full.backup"
    equal "$(call GET /v1/memories/n0)" 200
    expect 0 memories stop "$1"
    umount -l "$disk"
    expect 0 memories delete "$1"

    expect 0 memories deploy --from "$test_dir/full.backup" --name copy
    connect copy
    equal "$(call GET /v1/memories/n0) $(call GET /v1/memories/n$((stored - 1)))" "200 200"
}
