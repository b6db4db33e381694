# shellcheck shell=sh disable=SC2154 # test_dir: of tests/env.sh
# full_etcd.sh - fills an etcd; sourced after tests/env.sh

# fill_with_revisions COUNT ETCDCTL... - writes $test_dir/value to one key until the alarm is raised. How many pages are
# free then is up to etcd, so this goes on until the key has more than COUNT revisions. etcd is asked for their number:
# it may store the write that it answers with the alarm, and be full before COUNT writes have succeeded.
fill_with_revisions() {
    revisions=$1
    shift
    for _ in $(seq "$revisions"); do
        while "$@" put big <"$test_dir/value" >"$test_dir/written" 2>&1; do :; done
        contains "$(cat "$test_dir/written")" "database space exceeded"
        expect 0 "$@" get big --keys-only -w fields
        [ "$(printf '%s\n' "$out" | sed -n 's/"Version" : //p')" -le "$revisions" ] || return 0
        expect 0 "$@" defrag
        expect 0 "$@" alarm disarm
    done
    fail "etcd does not take more than $revisions revisions"
}
