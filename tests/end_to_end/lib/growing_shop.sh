# shellcheck shell=sh disable=SC2154 # what tests/env.sh and load.sh define
# growing_shop.sh - the steps of a shop's story on booted hosts (growing_shop.py); sourced after hosts.sh
#
# The deployments are `db` and `shop`, and the files are in the current directory.
#
#     deploy_database HOSTS               "host1, host2, host3"
#     meet_database; shop_sql STATEMENT
#     write_shop VERSION                  the application's files
#     write_shop_config FILE TOPOLOGY KEYS    the same workload for each topology; KEYS go below `config`
#     begin_orders HOST; end_orders WHAT  a client that keeps writing; then each acknowledged order has to be in the database
#     update_shop VERSION FILE
#     shop_serves VERSION HOST…
#     releases_were VERSIONS              those whose release command has begun, in that order
#     await_tally VERSION                 until the job has run in that version; it never has twice for one minute
#     lose_shop_host HOST; heal_shop NODE
. "$srcdir/tests/end_to_end/lib/load.sh"

deploy_database() {
    echo "{name: db, topology: postgres, provider: ssh, config: {hosts: [$1], network: {operators: [10.0.0.1/32]}}}" >db.yaml
    expect 0 memories deploy db.yaml
}

# After the shop's first deployment: shop_sql logs in as the shop does.
meet_database() {
    # shellcheck disable=SC2016 # the shop's variables
    expect 0 memories run shop -- sh -c 'echo "export PGUSER=$PGUSER PGPASSWORD=$PGPASSWORD PGDATABASE=$PGDATABASE"'
    database_variables="$(MEMORIES_FORWARD=0 memories env db)
$out"
}

# shop_sql STATEMENT
shop_sql() { (eval "$database_variables" && PGCONNECT_TIMEOUT=2 psql -XAtqc "$1"); }

write_shop() {
    mkdir -p app
    cp "$srcdir/tests/end_to_end/lib/growing_shop.py" app/shop.py
    echo "$1" >app/version
}

write_shop_config() {
    cat >"$1" <<END
topology: $2
provider: ssh
name: shop
config:
  $3
  uses: [db]
  update: {watch_s: 1}
  network: {load_balancer: {ports: [{port: 80, to: 8080}]}}
  workload:
    directory: ./app
    packages: [{name: python3-psycopg2}]
    services: {web: python3 shop.py serve}
    ports: [8080]
    health: {path: /}
    release: python3 shop.py migrate
    jobs:
      tally: {at: "* * * * *", command: python3 shop.py tally}
END
}

# The serial numbers begin again with each client.
begin_orders() {
    shop_sql 'TRUNCATE orders'
    begin_load "http://$(host_address "$1")/" --body SERIAL --written "$PWD/acknowledged" --pause 0.3 --patience 60
}

end_orders() {
    end_load "$1"
    finds . acknowledged
    shop_sql 'SELECT serial FROM orders' | sort >stored
    equal "$(sort acknowledged | comm -23 - stored)" ""
}

shop_answers() { [ "$(curl -sS -m 20 -d -1 "http://$(host_address "$2")/" -w '%{http_code}' | xargs)" = "$1 201" ]; }

shop_serves() {
    served=$1
    shift
    for number; do wait_until 60 shop_answers "$served" "$number"; done
}

update_shop() {
    write_shop "$1"
    expect 0 memories update shop "$2"
}

releases_are() { [ "$(shop_sql 'SELECT version FROM releases ORDER BY id' | xargs)" = "$1" ]; }
releases_were() { releases_are "$1" || fail "the releases were not $1, but: $(shop_sql 'TABLE releases')"; }

has_tally() { [ "$(shop_sql "SELECT count(*) FROM tallies WHERE version = $1")" -gt 0 ]; }
await_tally() {
    wait_until 150 has_tally "$1"
    prints_nothing shop_sql 'SELECT minute FROM tallies GROUP BY minute HAVING count(*) > 1'
}

shop_is() { memories --quiet status shop --json 2>/dev/null | python3 -c 'import json, sys; sys.exit(json.load(sys.stdin)["status"] != sys.argv[1])' "$1"; }

lose_shop_host() {
    host_cut_power "$1"
    wait_until 120 shop_is degraded
}

heal_shop() {
    expect 0 memories heal shop --node "$1" --forget --yes
    wait_until 60 shop_is running
}
