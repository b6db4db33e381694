#!/bin/sh
# next_release.sh - a site with a database goes from Debian 12 to 13 in place, by the commands of docs/providers/ssh-upgrade.md
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/django_site.sh"
. "$srcdir/tests/end_to_end/lib/guide.sh"
. "$srcdir/tests/end_to_end/lib/next_release.sh"

fetch_next_release sudo nftables haproxy lego postgresql python3-venv python3-django python3-gunicorn python3-whitenoise \
    python3-psycopg2 python3-tz
# shellcheck disable=SC2119 # no further packages
site_network
start_acme 10.0.0.1
hosts_start 1
# shellcheck disable=SC2034 # for the page
site=$(host_address 1) server=admin@host1
set_records a shop.example.org "$site"
printf '%s\n' '127.0.0.1 localhost' "$site shop.example.org" >"$test_dir/names"
mount --bind "$test_dir/names" /etc/hosts
export no_proxy='*' HOME="$test_dir/home"
stand_in_for_pypi 1
offer_next_release 1

mkdir -p ~/shop
cd ~/shop
start_project
expect 0 memories init --provider ssh --set "hosts=[$server]" --set network.domain=shop.example.org --set update.watch_s=1
use_test_authority
expect 0 memories deploy memories.yaml
wait_until 30 visit /orders
for item in tea Tee thé; do visit /orders -o /dev/null -d "$item"; done
expect 0 memories run shop -- psql -c 'CREATE INDEX ON shop_order (item)' -c 'CREATE EXTENSION pg_trgm'
saved=$(orders)

echo "the upgrade"
open_guide docs/providers/ssh-upgrade.md
follow_to dist-upgrade >"$test_dir/upgrade.log"
equal "$(on_host 1 cut -d . -f 1 /etc/debian_version)" 13
stand_in_for_pypi 1 /var/lib/mirror/trixie
follow_to status
echo "$out" | lacks 'restart is required'
follow_to update
equal "$(orders)" "$saved"
expect 0 memories status shop
contains "$out$err" "the node was set up on debian 12, Python 3.11, and now runs debian 13, Python 3.13; reboot"

echo "the reboot"
on_host 1 systemctl --no-block poweroff
wait_until 120 host_is_off 1
host_cut_power 1
host_boot 1
wait_until 90 visit /orders -o /dev/null -d 'on Debian 13'
saved=$(orders)
contains "$saved" thé
follow_to status
echo "$out" | lacks 'debian 12'

echo "the move to PostgreSQL 17"
finish_guide
equal "$(orders)" "$saved"
visit /orders -o /dev/null -d 'on PostgreSQL 17'
expect 0 memories backup shop ~/after.backup
expect 0 memories status shop
echo "$out$err" | lacks 'node1: '
expect 0 memories delete shop
