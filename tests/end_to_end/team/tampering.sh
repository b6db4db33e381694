#!/bin/sh
# tampering.sh - the place learns no secret; a changed, swapped, missing or too new object is named, and nothing is changed
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
cloud_alone
start_aws

place=$test_dir/place
export MEMORIES_STATE_PASSPHRASE='correct horse battery'
expect 0 memories state init "$place"
cp -a "$MEMORIES_STATE_DIR" "$test_dir/joined"

mkdir "$test_dir/app"
echo 'source-of-the-shop' >"$test_dir/app/checkout.py"
cat >"$test_dir/shop.yaml" <<'END'
topology: standalone
provider: aws
config:
  region: us-west-2
  workload: {command: [sleep, infinity], directory: ./app, environment: {DATABASE_PASSWORD: hunter2-of-the-shop}}
END
expect 0 "$aws_program" deploy --no-wait --name shop "$test_dir/shop.yaml"

objects() { (cd "$place" && find "$@" -type f | LC_ALL=C sort); }
fingerprint() { find "$place" -type f -exec sha256sum {} + | sort; }

# Until the log has a snapshot, and entries after it.
for _ in 1 2 3 4 5 6 7 8; do
    snapshot=$(objects logs -name '*.snapshot')
    count=$(objects logs | wc -l)
    if [ -n "$snapshot" ] && [ "$count" -ge 4 ]; then break; fi
    expect 0 "$aws_program" stop shop
    expect 0 "$aws_program" start --no-wait shop
done
contains "$snapshot" logs/shop/
catalog=$(objects catalog) last=$(objects logs | sed -n 1p) entry=$(objects logs | sed -n 2p) file=$(objects files | sed -n 1p)
contains "$file" files/

# ---- What the place learns ----

find "$place" -type f -print -exec cat {} + | tr -d '\0' >"$test_dir/everything"
digest=$(sha256sum <"$test_dir/app/checkout.py" | cut -c 1-32)
key=$(sed -n 2p "$MEMORIES_STATE_DIR"/secrets/*/ca.key)
for secret in hunter2 source-of-the-shop checkout.py "$digest" "$key" 'PRIVATE KEY' us-west-2 "$MEMORIES_STATE_PASSPHRASE"; do
    expect 1 grep -aqF -e "$secret" "$test_dir/everything"
done

# ---- What a machine with the keys, and without a cache, notices ----

cp -a "$place" "$test_dir/sound"
mend() {
    rm -r "$place"
    cp -a "$test_dir/sound" "$place"
}

colleague() {
    rm -rf "$test_dir/colleague"
    cp -a "$test_dir/joined" "$test_dir/colleague"
    MEMORIES_STATE_DIR=$test_dir/colleague "$aws_program" "$@"
}

# refuses TEXT PROGRAM…: to change, and without a cache to look
code_of_show=1
refuses() {
    words=$1
    shift
    before=$(fingerprint)
    aws_forget
    expect "$code_of_show" "$@" show shop
    contains "$err" "$words"
    [ "$code_of_show" != 0 ] || aws_forget
    expect 1 "$@" delete shop
    contains "$err" "$words"
    equal "$(fingerprint)" "$before"
    aws_is calls '[]'
    mend
}

for object in "$catalog" "$snapshot" "$entry"; do
    printf changed | dd of="$place/$object" bs=1 seek=40 conv=notrunc status=none
    refuses "$object was changed" colleague
    cp "$place/$last" "$place/$object"
    refuses "$object was changed, or swapped" colleague
    printf 'memories-state 2' | dd of="$place/$object" conv=notrunc status=none
    refuses "$object has format 2, and this version reads format 1" colleague
done

# A cache does not hide a loss.
code_of_show=0
for object in "$catalog" "$snapshot" "$entry" "$last"; do
    rm "$place/$object"
    refuses "$object" memories
    contains "$err" "is missing"
done

code_of_show=1
refuses "passphrase for the shared state at $place is wrong" env MEMORIES_STATE="$place" MEMORIES_STATE_PASSPHRASE=wrong \
    MEMORIES_STATE_DIR="$test_dir/job" memories

# A deployment does not leave with a file that is not its own.
printf more >>"$place/$file"
expect 1 colleague state pull shop
contains "$err" "$file was changed"
rm "$place/$file"
expect 1 colleague state pull shop
contains "$err" "${file%.*.*}"
mend

cloud_gone shop
