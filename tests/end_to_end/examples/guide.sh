#!/bin/sh
# guide.sh - types the commands of docs/guide on a Debian 13 host, and prints their seconds
#
# guide_backups.sh has the chapters on backups and on a team, guide_growing.sh that on growing, shipping/guide.sh that on a cloud,
# and readme.sh that on the server.
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/examples/guide_setup.sh"
. "$srcdir/tests/end_to_end/lib/load.sh"

begin_guide
deploy_first_site
expect 22 curl -fs "https://$domain/logo" -T server.js

chapter new-versions
begin_load "https://$domain/orders" --authority "$acme_trusted" --pause 0.2
follow_to 'rm ~/token'
nothing_lost "a new version, a broken one, a rollback and a new secret"
memories run shop -- psql -c 'DELETE FROM orders WHERE id > 2' # those of the load
# shellcheck disable=SC2154 # the page has set it
expect 22 curl -fs "https://$domain/logo" -T server.js -H "Token: $token"
finish_guide
has_logo

chapter database
follow_to 'job clean'
memories run shop -- pg_dump --format custom >~/latest.dump
finish_guide

chapter trouble
finish_guide
host_files 1 | lacks 'memories[_.]'
