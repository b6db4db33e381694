# shellcheck shell=sh disable=SC2154 # srcdir, test_dir: of tests/env.sh
# seaweedfs.sh - a real server of S3; sourced after cloud.sh and bucket.sh. It skips the test where there is none.
#
#     start_seaweedfs     s3://bucket/PATH leads there. Its ports are fixed, so a network of its own comes first

. "$srcdir/tests/end_to_end/server/clients/find.sh"
PATH=$MEMORIES_CLIENTS_DIR/seaweedfs/bin:$PATH
command -v weed >/dev/null || skip "SeaweedFS is not installed: with micromamba, $how_to_install"

start_seaweedfs() {
    [ -n "${MEMORIES_TEST_ALONE:-}${MEMORIES_TEST_MACHINES:-}${MEMORIES_TEST_HOSTS:-}" ] || fail "SeaweedFS needs a network of its own"
    use_s3 http://127.0.0.1:8333
    weed=$test_dir/weed
    mkdir "$weed"
    printf '{"identities": [{"name": "tests", "actions": ["Admin"], "credentials": [{"accessKey": "%s", "secretKey": "%s"},
        {"accessKey": "AKIANODES", "secretKey": "secret of nodes"}]}]}' \
        "$AWS_ACCESS_KEY_ID" "$AWS_SECRET_ACCESS_KEY" >"$weed/s3.json"
    # It ends with this shell, when all that was deployed has been deleted. Its sockets have fixed names in /tmp, so it gets a /tmp
    # of its own, which may hide the program.
    # shellcheck disable=SC2016 # for the inner shell
    setpriv --pdeathsig KILL unshare -m sh -c 'cd "$0" && mount --bind "$1" /tmp && shift && TMPDIR=/tmp exec ./weed "$@"' \
        "$(dirname "$(command -v weed)")" "$weed" -logtostderr server -dir=/tmp -ip=127.0.0.1 -ip.bind=127.0.0.1 \
        -master.telemetry=false -master.peers=none -volume.max=32 \
        -s3 -s3.config=/tmp/s3.json -s3.port.iceberg=0 >"$weed/log" 2>&1 6>&- 7>&- &
    wait_until 90 curl -sf --noproxy '*' --aws-sigv4 aws:amz:us-east-1:s3 --user "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY" \
        -X PUT "$AWS_ENDPOINT_URL_S3/bucket"
    # Its first writes take more than ten seconds.
    "$builddir/tests/end_to_end/buckets/send" -t 120000 s3://bucket/warm-up
}
