#!/bin/sh
# place.sh - memories-plugin check passes a third party's place, and finds each of its mistakes
. "${srcdir:-.}/tests/env.sh"

jar=$builddir/tests/plugins/place/.libs/provider-jar.so
expect 0 memories-plugin check --address jar://good "$jar"
contains "$out" "5 passed, 0 failed, 0 skipped"

while read -r address finding; do
    expect 1 memories-plugin check --tap --only place --address "$address" "$jar"
    contains "$out" "$finding"
done <<'END'
jar://overwrites has replaced an object
jar://cuts-at-nul `get` does not return the bytes that were stored
jar://has-one-page do not contain each object exactly once
jar://appends `download` does not return the file that was uploaded
pot://good the URL scheme of the storage address is not listed
END

expect 3 memories-plugin check --only place "$jar"
contains "$out" "--address"
expect 2 memories-plugin check --address jar://me:hunter2@good "$jar"
echo "$out$err" | lacks hunter2
