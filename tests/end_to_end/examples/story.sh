#!/bin/sh
# story.sh - two people run Parse Server on Debian 13 behind a CDN, with nothing but what docs/guide tells them; prints each
# step's seconds. story/stage.sh has their world.
#
# With MEMORIES_TEST_PACKAGES=DIRECTORY, memories is that of the Debian packages there.
# shellcheck disable=SC2016 # for the laptops' shells
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/examples/story/stage.sh"
. "$srcdir/tests/end_to_end/lib/load.sh"

set_stage
cd "$test_dir"
secrets='--secret archive-keys=$HOME/archive-keys --secret archive-passphrase=$HOME/archive-passphrase'
with_passphrase='MEMORIES_STATE_PASSPHRASE="what only Ann and Bob know"' # in place of a terminal

ann() { expect 0 on_laptop ann "$1"; }
bob() { expect 0 on_laptop bob "$1"; }

# step TITLE FUNCTION
step() {
    step_began=$(date +%s)
    "$2"
    printf '%4d s  %s\n' $(($(date +%s) - step_began)) "$1"
}

# ---- Visitors ----

order() { visit /parse/classes/Order -o /dev/null --json "{\"item\": \"$1\"}"; }
orders() { visit '/parse/classes/Order?limit=100000' | jq -c '.results[]' | sort; }
items() { orders | jq -r .item | sort; }

# upload - prints the name that the site has given to a new picture; sent/ gets a copy under that name
upload() {
    head -c 50000 /dev/urandom >picture
    uploaded=$(visit /parse/files/picture.png -H 'Content-Type: image/png' --data-binary @picture | jq -r .name)
    mv picture "sent/$uploaded"
    echo "$uploaded"
}
has_upload() { visit "/parse/files/shop/$1" 2>/dev/null | cmp -s - "sent/$1"; }

# check_site N - also of a visitor who claims another address. The host has its own certificate, and no Node.js of Debian's.
check_site() {
    equal "$(visit / -H 'X-Forwarded-For: 192.0.2.99' | jq -r '"\(.node | split(".")[0]) \(.visitor) \(.protocol)"')" "24 $visitor https"
    wait_until 120 site_curl $domain "$(host_address "$1")" / -o /dev/null
    on_host "$1" 'grep -q "^13\." /etc/debian_version && ! command -v node'
}

reports_certificate() { on_laptop ann 'memories status shop' | finds "^$domain  *valid"; }

# ---- The steps ----

deploy_site() {
    printf '%s\n' AWS_ACCESS_KEY_ID=AKIANODES 'AWS_SECRET_ACCESS_KEY=secret of nodes' AWS_REGION=us-east-1 \
        AWS_ENDPOINT_URL_S3=https://s3.example.org >"$stage/ann/archive-keys"
    ann 'openssl rand -base64 32 >~/archive-passphrase && chmod 600 ~/archive-*'
    ann 'ssh admin@web1.example.org sudo true'
    ann "memories init --name shop --provider ssh --set 'hosts=[admin@web1.example.org]' --set network.domain=$domain"
    sed -i -e '/^    domain:/a\    trusted_proxies: [198.51.100.0/24]' -e 's/# \(backup: .*\)BUCKET/\1bucket/' \
        -e '/^    release:/a\    health: {start_period_s: 300}' "$stage/ann/shop/memories.yaml" # slow to start on a busy machine
    ann "memories deploy memories.yaml $secrets"
    contains "$err" "the CDN's origin"
    echo "$err" | lacks 'port 8437: Connection refused'
    check_site 1
    wait_until 60 reports_certificate # the gateway serves a certificate before it reports it
    ann 'memories status shop'
    equal "$err" ""

    mkdir sent
    logo=$(upload)
    has_upload "$logo"
    for item in Assam Sencha; do order $item; done
    equal "$(items | xargs)" "Assam Sencha"
}

share_state() {
    for laptop in ann bob; do
        mkdir "$stage/$laptop/.aws"
        printf '%s\n' '[default]' "aws_access_key_id = $AWS_ACCESS_KEY_ID" "aws_secret_access_key = $AWS_SECRET_ACCESS_KEY" \
            'region = us-east-1' 'endpoint_url = https://s3.example.org' >"$stage/$laptop/.aws/config"
    done
    ann "$with_passphrase memories state init s3://bucket/state"
    ann 'memories state push shop'
    cp -R "$stage/ann/shop" "$stage/bob"
    bob 'ssh admin@web1.example.org sudo true'
    bob "$with_passphrase memories state join s3://bucket/state"
}

ship_migration() {
    echo "ALTER TABLE \"Order\" ADD COLUMN state text DEFAULT 'new';" >"$stage/bob/shop/migrations/1700000000002_state.sql"
    bob 'memories plan shop memories.yaml'
    contains "$out" 'files: 1 added, 0 changed, 0 removed'
    begin_load "https://$domain/parse/classes/Order" --authority "$stage/root.crt" --pause 0.5 --body '{"item": "SERIAL"}' \
        --written written
    bob 'memories update shop memories.yaml'
    nothing_lost "a version with a migration"
    equal "$(items)" "$(printf '%s\n' Assam Sencha | sort - written)"
    equal "$(orders | jq -r .state | uniq)" new
    has_upload "$logo"
}

has_passed() { [ "$(date +%s)" -gt "$1" ]; }

# delete_orders CONDITION - sets $moment, the second before, and $saved, the orders of then
delete_orders() {
    saved=$(orders)
    wait_until 5 has_passed "$(date +%s)"
    moment=$(on_laptop ann 'date "+%F %T"')
    echo "DELETE FROM \"Order\" WHERE $1" | on_laptop bob 'memories run shop -- psql' | finds '^DELETE [1-9]'
}

take_site_back() {
    delete_orders true
    prints_nothing orders
    ann "memories restore shop --at '$moment'"
    equal "$(orders)" "$saved"
    has_upload "$logo"
}

bring_rows_back() {
    delete_orders "item = 'Assam'"
    order Oolong
    sed -n '/^```yaml ~\/old.yaml/,/^```$/{/^```/!p}' "$srcdir/docs/guide/backups.md" >"$stage/ann/old.yaml"
    ann "memories deploy ~/old.yaml --from s3://bucket/shop --at '$moment' $secrets"
    ann 'memories run old -- pg_dump --data-only --table \"Order\" --column-inserts --on-conflict-do-nothing >~/orders.sql'
    ann 'memories run shop -- psql <~/orders.sql'
    ann 'memories delete old'
    equal "$(orders | grep -v Oolong)" "$saved"
    items | finds -x Oolong
}

# Visitors go on for more than the minute that may be lost. `acknowledged` gets the time and the name of each picture, which is
# also the item of an order.
lose_host() {
    ann 'memories show shop --reveal MASTER_KEY'
    master_key=$out saved=$(orders)
    for laptop in ann bob; do laptop_off $laptop; done
    lost_at=$(($(date +%s) + 75 + $$ % 20))
    until has_passed $lost_at; do
        name=$(upload)
        order "$name"
        echo "$(date +%s) $name" >>acknowledged
        sleep 1
    done
    lost_at=$(date +%s)
    host_cut_power 1
    expect 22 visit /
}

# check_loss WHAT COMMAND… - the command tells whether the site has that of a name
check_loss() {
    what=$1 lost_s=0
    shift
    while read -r at name; do
        "$@" "$name" || { lost_s=$((lost_at - at + 1)) && break; }
    done <acknowledged
    echo "lost: the $what of $lost_s s"
    test $lost_s -le 60
}
has_order() { finds -xF "$1" returned; }

replace_host() {
    laptop_on bob
    { on_laptop bob 'memories status shop' || :; } >status 2>&1
    finds 'after data loss, use `memories deploy --from`' status
    for name in archive-keys archive-passphrase; do bob "memories show shop --reveal $name >~/$name"; done
    bob "memories backups s3://bucket/shop $secrets"
    contains "$out" Restorable:
    bob 'memories delete shop --forget'
    echo "$err" | finds 'the secrets that the machine may know: .*archive-keys'
    cdn_origin 2
    bob 'ssh admin@web2.example.org sudo true'
    bob "memories deploy --from s3://bucket/shop --take-over-archive --set 'hosts=[admin@web2.example.org]' $secrets"
    check_site 2
    equal "$(orders | grep -v picture.png)" "$saved"
    has_upload "$logo"
    bob 'memories run shop -- printenv MASTER_KEY'
    equal "$out" "$master_key"
    items >returned
    check_loss rows has_order
    check_loss uploads has_upload
}

# Ann finds the new deployment, for which her checkout is no change; and the new host goes on with the archive.
carry_on() {
    laptop_on ann
    sed -i s/web1/web2/ "$stage/bob/shop/memories.yaml"
    cp -R "$stage/bob/shop" "$stage/ann"
    ann 'ssh admin@web2.example.org sudo true'
    ann 'memories plan shop memories.yaml'
    echo "$out" | lacks '^change'
    has_upload "$(upload)"
    wait_until 90 is_archived "$(date +%s)"
}
is_archived() {
    on_laptop ann 'memories status shop --json' | jq -e ".status == \"running\" and (.archive.until | fromdate) > $1" >/dev/null
}

step "Ann deploys init's file behind the CDN" deploy_site
step "Bob joins" share_state
step "Bob ships a migration, under load" ship_migration
step "all rows are deleted, and the site goes back in time" take_site_back
step "a row is deleted, and brought back beside a later one" bring_rows_back
step "the laptops are off, and the host is lost" lose_host
step "the site returns on another host" replace_host
step "Ann carries on" carry_on
