#!/bin/sh
# cuts_with_archive.sh - after power cuts the archive continues by itself, and returns each acknowledged write. It is on the same disk
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/vm/site.sh"
. "$srcdir/tests/vm/cuts.sh"

archive_is_current() { memories wait shop --timeout 5m; }

cut_writes() {
    cut_during await_writes 15
    await_writes 1
    expect 0 archive_is_current
}

openssl rand -base64 32 >passphrase
echo '  backup: {archive: {to: /srv/archive}}' >>shop.yaml
expect 0 update --secret archive-passphrase=passphrase

begin_writes store
each_cut cut_writes
end_writes
stored | prints_nothing lost_writes

echo "the data are deleted, and restored"
before_loss=$(on_vm "date '+%F %T.%N%:::z'" | sed 's/[0-9][0-9][0-9]+/+/')
visit /forget
prints_nothing stored
expect 0 memories restore shop --at "$before_loss" --yes --timeout 10m
stored | prints_nothing lost_writes
