#!/bin/sh
# places.sh [CASE…] - archives in Cloud Storage and Azure Blob, and the manual's bucket that keeps the past.
# shellcheck disable=SC2086 # $secrets are words
. "$srcdir/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/archive.sh"
command -v rclone >/dev/null || skip "rclone is not installed"
. "$srcdir/tests/end_to_end/lib/vendors.sh"

# write_archive ADDRESS OPTION… - the row is so large that its segment, once it is ended, is sent in parts
write_archive() {
    write_shop 1 "to: \"$1\", every: 2s"
    shift
    expect 0 memories deploy shop.yaml "$@"
    equal "$(echo "$err" | matching 'the archive at')" ''
    among_data shop 'echo first >upload'
    sql_of shop "INSERT INTO orders (item) SELECT string_agg(md5(n::text), '') FROM generate_series(1, 400000) n"
    memories exec shop --service memories-database -- psql -XAtq -U postgres app -c 'SELECT pg_switch_wal()' >/dev/null
    await_archive shop
    moment=$(now)
    among_data shop 'sleep 0.1; echo second >upload'
    sql_of shop 'DELETE FROM orders'
    await_archive shop
    expect 0 memories delete shop --yes
}

# comes_back ADDRESS OPTION…
comes_back() {
    expect 0 memories deploy --from "$@" --at "$moment" --set backup=null
    equal "$(sql_of shop 'SELECT length(item) FROM orders')" 12800000
    equal "$(among_data shop 'cat upload')" first
    expect 0 memories delete shop --yes
}

# round_trip ADDRESS KEYS
round_trip() {
    printf '%s\n' "$2" | cat - vendors.crt >keys
    write_archive "$1" $secrets --secret archive-keys=keys
    comes_back "$1" $secrets --secret archive-keys=keys
}

cloud_storage() {
    round_trip gs://bucket/shop "$(openssl genrsa 2048 | jq -Rs '{type: "service_account", private_key: .,
        client_email: "archive@tests.iam.gserviceaccount.com", token_uri: "https://oauth2.googleapis.com/token"}')"
    test "$(bucket_count part)" -gt 1
}

azure_key() {
    case $(restic version) in
    'restic 0.1'[0-7].*) round_trip 'azblob://bucket/by-key?storage_account=tests' "AZURE_STORAGE_KEY=$shared_key" ;;
    *) skip_part "this restic signs the header that Azurite refuses" ;;
    esac
}

azure_container() {
    signature=$(printf '%s\n' rcwdl '' 2099-01-01T00:00:00Z /blob/tests/bucket '' '' '' 2019-12-12 c '' '' '' '' '' |
        openssl dgst -sha256 -hmac $azurite_key -binary | base64 | jq -Rr @uri)
    round_trip 'azblob://bucket/by-container?storage_account=tests' \
        "AZURE_STORAGE_SAS_TOKEN=sv=2019-12-12&sr=c&sp=rcwdl&se=2099-01-01T00%3A00%3A00Z&sig=$signature"
}

# s3_as KEY:SECRET METHOD PATH [BODY]
s3_as() {
    curl -sS --fail-with-body --noproxy '*' --aws-sigv4 aws:amz:us-east-1:s3 --user "$1" -X "$2" "http://127.0.0.1:8333/bucket$3" \
        -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' ${4:+-H 'Content-Type: application/xml' -d "$4"}
}
s3_keys() { printf 'AWS_%s\n' "ACCESS_KEY_ID=${1%:*}" "SECRET_ACCESS_KEY=${1#*:}" ENDPOINT_URL_S3=https://s3.test | cat - vendors.crt; }
set_versioning() { s3_as "$1" PUT '?versioning=' "<VersioningConfiguration><Status>$2</Status></VersioningConfiguration>"; }

# rclone_as KEY:SECRET ARGUMENT…
rclone_as() {
    printf '%s\n' '[s3]' type=s3 provider=Other endpoint=http://127.0.0.1:8333 "access_key_id=${1%:*}" "secret_access_key=${1#*:}" >rclone.conf
    shift
    env -u AWS_CA_BUNDLE rclone --config rclone.conf "$@"
}

kept_past() {
    start_seaweedfs
    owner=$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY node=AKIAARCHIVE:restricted
    echo "s3.configure -apply -user shop-archive -access_key ${node%:*} -secret_key ${node#*:}" | weed shell -master 127.0.0.1:9333 >/dev/null
    # The manual's policy, as the bucket's: given to the user by `weed shell`, it grants nothing.
    policy=$(sed -n "/--policy-document/,/'\$/{s/.*--policy-document//; s/'//; s/BUCKET/bucket/g; p}" "$srcdir/docs/operating/archive.md")
    s3_as "$owner" PUT '?policy=' "$(echo "$policy" | jq '.Statement[].Principal = "arn:aws:iam::*:user/shop-archive"')"
    wait_until 20 s3_as $node GET '' >/dev/null
    set_versioning "$owner" Enabled
    s3_keys $node >keys
    s3_keys "$owner" >owner-keys
    write_archive s3://bucket/shop $secrets --secret archive-keys=keys
    sleep 1
    intact=$(date -u +%FT%TZ)
    sleep 1

    version=$(s3_as "$owner" GET '?max-keys=1&prefix=shop%2Ffiles%2Fconfig&versions=' | sed -n 's/.*<VersionId>\([^<]*\).*/\1/p')
    expect 22 s3_as $node DELETE "/shop/files/config?versionId=$version"
    contains "$err" 403
    expect 22 set_versioning $node Suspended
    contains "$err" 403
    s3_as $node PUT /shop/catalog/1 spoiled
    rclone_as $node delete s3:bucket/shop
    prints_nothing rclone_as "$owner" ls s3:bucket/shop

    rclone_as "$owner" copy "s3,version_at=\"$intact\":bucket/shop" s3:bucket/rescued
    comes_back s3://bucket/rescued --secret archive-keys=owner-keys
}

[ $# != 0 ] || set -- cloud_storage azure_key azure_container kept_past
for case; do
    echo "$case"
    $case
done
