#!/bin/sh
# overlap_sites.sh - versions that overlap behind a domain
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/sites.sh"
. "$srcdir/tests/end_to_end/lib/overlap.sh"

prepare_sites "$@"
deploy_shop local "isolation: process" "network: {domain: shop.test, acme: $acme}"
point_at shop shop.test
await_site shop.test
export CURL_CA_BUNDLE="$acme_trusted"
begin_load https://shop.test --authority "$acme_trusted" --pause 0.1
hands_over one two
refuses_broken
nothing_lost "an update behind a domain"
