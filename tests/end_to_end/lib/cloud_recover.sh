# shellcheck shell=sh disable=SC2154 # what tests/env.sh, cloud.sh and the test that sources this define
# cloud_recover.sh - what tests of `memories recover` do on every simulated cloud; sourced
#
# The test defines $changes: for cloud_ask, a list of the calls that have changed something. $id is the deployment at hand.

identity() { printf '%s\n' "$out" | sed -n 's/^Deployment ID: //p'; }
last() { memories __complete delete '' | cut -f 1 | tail -n 1; }

# The next command knows nothing of what was done before.
forget_everything() {
    lost=$((${lost:-0} + 1))
    MEMORIES_STATE_DIR=$test_dir/state-$lost
    export MEMORIES_STATE_DIR
}

# recover_from FILE: the record is lost, and written again
recover_from() {
    forget_everything
    expect 0 memories recover "$id" "$1"
}

nothing_differs() { case $err in *"differs from the configuration"* | *"not exist"*) fail "differs: $err" ;; esac; }

# unchanged ID FILE: there is nothing that an update would do, but to replace a login key that was lost with the record
unchanged() {
    expect 0 memories plan --deployment "$1" "$2"
    case $out in *bootstrap.login.fingerprint*)
        equal "$(printf '%s\n' "$out" | sed '/^Plan for /d; /update node\//d; /login.fingerprint/d; /^restart /d')" ""
        expect 0 memories update "$1" "$2"
        expect 0 memories plan --deployment "$1" "$2"
        ;;
    esac
    contains "$out" "Plan for $1: 0 operations"
    cloud_forget
    expect 0 memories update "$1" "$2"
    cloud_is "$changes" "[]"
}

# differences_are_told TEXT: of other.yaml, which has another workload, port, threshold and retention than watched.yaml.
# TEXT tells of the firewall.
differences_are_told() {
    sed 's/infinity/1d/; s/8000-8010/8443/; s/threshold: 80/threshold: 90/; s/days: 30}/days: 90}/' "$test_dir/watched.yaml" >"$test_dir/other.yaml"
    recover_from "$test_dir/other.yaml"
    for told in "node/node1: bootstrap differs" "$1" "threshold differs" "retention_days differs"; do contains "$err" "$told"; done
}

# An update mends them.
differences_are_mended() {
    expect 0 memories update "$id" "$test_dir/other.yaml"
    unchanged "$id" "$test_dir/other.yaml"
}
