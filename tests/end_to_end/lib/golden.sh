# shellcheck shell=sh disable=SC2154 # srcdir: of tests/env.sh
# golden.sh - what configurations become on a cloud, held against golden files; sourced after tests/env.sh
#
#     golden CLOUD CONFIG…   the resources of each, against tests/golden/CLOUD/NAME.resources.json
#
# UPDATE_GOLDEN=1 writes them again. Names with the deployment's id, which has the time in it, are made the same.

# json-c before 0.17 prints an empty list or object on two lines.
join_empty() { sed -Ez 's/([[{])\n *([]}])/\1\2/g'; }

golden() {
    golden_cloud=$1
    shift
    for config in "$@"; do
        file=$srcdir/tests/golden/$golden_cloud/$(basename "$config" .yaml).resources.json
        expect 0 memories plan --resources "$config"
        made=$(printf '%s\n' "$out" | sed -E "s/(standalone|consensus|swarmed)-$golden_cloud-[0-9]{8}-[0-9]{6}/ID/g
            s/(memories-[a-z]*-[a-z0-9-]*)-[0-9a-f]{8}\"/\\1-HASH\"/g; s/ssh-ed25519 [^ ]* nobody/KEY/g; s/memories-[0-9a-f]{16}\\b/memories-HASH/g" | join_empty)
        if [ -n "${UPDATE_GOLDEN:-}" ]; then
            printf '%s\n' "$made" >"$file"
        elif [ "$made" != "$(join_empty <"$file")" ]; then
            printf '%s\n' "$made" >"$test_dir/made.json"
            join_empty <"$file" | diff -u - "$test_dir/made.json" | sed -n 1,60p
            fail "$file differs (UPDATE_GOLDEN=1 writes it again)"
        fi
    done
}
