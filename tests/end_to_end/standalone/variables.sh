#!/bin/sh
# variables.sh - a build gets the variables that are no secrets, and `release` follows one to another database
# shellcheck disable=SC2016 # variables are for the node
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/application.sh"

echo 'echo "$SHOP_URL,$SIGNING_KEY" >built; [ -z "$STRICT" ] || : "${SIGNING_KEY?}"' >app/build.sh
configure "build: {command: sh build.sh}" "environment: {SHOP_URL: shop.example.org, SIGNING_KEY: 'secret:key'}" \
    "services: {worker: sleep 600}"
expect 0 memories deploy a.yaml
equal "$(memories run a -- cat built)" ,
expect 0 memories update a --set defaults=1.2
equal "$(memories run a -- cat built)" shop.example.org,
expect 1 memories update a --set workload.environment.STRICT=yes
contains "$err" "the build does not get SIGNING_KEY"
expect 0 memories delete a --yes

# with_database URL [VARIABLES]
with_database() {
    configure "environment: {STORE: '$1', DATA: '%d', ${2:-}}" 'release: echo "$STORE" >>"$DATA/migrated"' \
        "services: {worker: sleep 600}"
}
migrations() { memories exec a -- cat migrated | wc -l; }

with_database postgres://app:one@first/app
expect 0 memories deploy a.yaml
with_database postgres://app:two@first/app 'DB_POOL: "5", COLOUR: red'
expect 0 memories update a a.yaml
equal "$(migrations)" 1
with_database postgres://app:two@second/app
expect 0 memories update a a.yaml
with_database postgres://app:two@second/app 'DB_CLIENT: pg'
expect 0 memories update a a.yaml
equal "$(migrations)" 3
expect 0 memories rollback a
equal "$(migrations)" 3

expect 0 memories update a --set defaults=1.0
expect 0 memories update a a.yaml
contains "$err" 'DB_CLIENT may now point to another database, but the `release` command has not run again'
equal "$(migrations)" 3
expect 0 memories delete a --yes
