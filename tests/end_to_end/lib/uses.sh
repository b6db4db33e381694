# shellcheck shell=sh disable=SC2016,SC2154 # for the node's shell; what tests/env.sh defines
# uses.sh - an application `shop` that uses the postgres `db`; sourced
for program in patroni etcd psql pg_ctlcluster; do
    command -v $program >/dev/null || skip "$program is not installed"
done
[ "$(id -u)" != 0 ] || unshare --mount true || skip "root may not mount"

# sql_of APPLICATION STATEMENT
sql_of() { memories run "$1" -- sh -c 'psql "$DATABASE_URL" -XAtqc "$0"' "$2"; }

# sql_here STATEMENT
sql_here() { (eval "$(memories env db)" && psql "$DATABASE_URL" -XAtqc "$1"); }

# write_shop PROVIDER KEYS: at each start its program writes down the address that it comes from
write_shop() {
    cat >shop.yaml <<END
name: shop
topology: standalone
provider: $1
config: {$2, uses: [{name: db, database: app}], update: {watch_s: 0}, workload: {
  packages: [{name: postgresql-client-15, commands: [psql]}],
  command: "psql \"\$DATABASE_URL\" -c 'INSERT INTO visits SELECT inet_client_addr()'; exec sleep infinity"}}
END
    sql_here 'CREATE TABLE visits (address inet)'
}

has_visits() { [ "$(sql_here 'SELECT count(*) FROM visits')" -ge "$1" ]; }

# ---- On a simulated cloud ----

public_ip_of() { memories show "$1" --json | jq -er .public_ip; }
# lets_in ADDRESS True|False
lets_in() { cloud_is "'$1/32' in str(state)" "$2"; }
