#!/bin/sh
# moments.sh - restore --at, deploy --from ADDRESS and backups: what they ask for, and what they show
. "$srcdir/tests/env.sh"
m=$builddir/tests/cli/memories-fake
export TZ=CET-1CEST,M3.5.0,M10.5.0/3
cd "$test_dir"
printf 'sesame\r\n' >passphrase
echo KEY=1 >keys
mkdir folder

echo "the moment is shown, whatever the options"
for option in --yes --quiet --json; do
    expect 0 "$m" restore one --at '2026-02-25 14:05:30.123456' "$option"
    contains "$err" "as of 2026-02-25 14:05:30.123456 CET +0100 (2026-02-25T13:05:30.123456Z, "
done
echo "$err" | jq -e .event
expect 0 "$m" restore one --at '3 hours ago'
contains "$err" "Z, 3h ago)"
expect 0 "$m" restore one --at "$(LC_ALL=C date)"

echo "on a terminal the question has it"
echo n | script -qec "stty cols 300; '$m' restore one --at '2026-02-25 2pm'" /dev/null >said || :
contains "$(paste -sd ' ' said | tr -s '\r ' ' ')" "archive of another deployment (saved), as of 2026-02-25 14:00:00 CET +0100 ("
contains "$(cat said)" "nothing was restored"

echo "wrong command lines"
wrong() {
    message=$1
    shift
    expect 2 "$m" "$@"
    contains "$err" "$message"
}
wrong "or ID --at TIME" restore one
wrong "is a whole day" restore one --at 2026-02-25
wrong "--at needs --from" deploy one.yaml --at 1h
wrong "--at needs an archive or a folder of backups" restore one keys --at 1h
wrong "--at needs an archive or a folder of backups" restore one 's3://bucket/one.backup?region=x.y' --at 1h
wrong "takes only archive-keys" restore one --at 1h --secret other=keys

echo "each way to give the passphrase"
for address in folder s3://bucket/shop; do
    expect 1 "$m" restore one "$address"
    contains "$err" "$address is encrypted with a passphrase"
    "$m" restore one "$address" --passphrase-file - <passphrase
    expect 0 env MEMORIES_PASSPHRASE=sesame "$m" deploy --from "$address"
    contains "$err" "as of 2026-02-25 13:34:56 CET"
    "$m" deploy --from "$address" --secret archive-passphrase=- <passphrase
    expect 1 "$m" restore one "$address" --secret archive-passphrase=keys
    contains "$err" "the passphrase is wrong"
done
printf 'no\nsesame\n' | script -qec "'$m' backups s3://bucket/shop" /dev/null | finds "wrong passphrase; try again"
expect 0 "$m" restore one s3://private/shop --secret archive-keys=keys --passphrase-file passphrase

echo "what is neither has the error of a backup, unless an archive was meant"
expect 4 "$m" restore one s3://bucket/missing
contains "$err" "there is no backup"
expect 4 "$m" restore one s3://bucket/missing --at 1h
contains "$err" "there is no archive"

echo "backups"
expect 0 "$m" backups s3://private/shop --secret archive-keys=keys --passphrase-file passphrase
equal "$err" "memories: warning: half of it is away"
equal "$out" "Archive: s3://private/shop
Restorable: 2026-02-20 01:00:00.25 CET +0100 to 2026-02-25 13:34:56 CET +0100
Data: 3.0 GiB
Restore Test Passed: 2026-02-25 04:00:00 CET +0100

TIME                           SIZE     BASE BACKUP
2026-02-20 01:00:00 CET +0100  1.0 MiB  full

TIME                           RELEASE
2026-02-19 01:00:00 CET +0100  4

Backups: /vault

TIME                           SIZE     MARK        FILE
2026-02-25 11:00:00 CET +0100  2.0 KiB  after loss  a.backup"
equal "$("$m" backups folder --json | jq -r .archive.address)" folder
