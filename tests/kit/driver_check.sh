#!/bin/sh
# driver_check.sh - correct machine drivers pass memories-plugin check, which neither logs in nor leaves a machine
. "$srcdir/tests/env.sh"
. "$srcdir/tests/kit/driver/lib.sh"
start_service

# with_outcome OUTCOME - the cases of the last report
with_outcome() { printf '%s' "$out" | jq -r --arg word "$1" '[.cases[] | select(.outcome == $word).name] | join(" ")'; }
# compile SOURCE NAME
compile() {
    # shellcheck disable=SC2046 # several words
    ${CC:-cc} -Wall -Werror -shared -fPIC -fvisibility=hidden -Wl,-z,now,-z,nodelete "$1" -o "plugins/provider-$2.so" \
        $(pkg-config --cflags --libs memories-kit)
}
traps='driver-outage driver-create driver-pages driver-lag driver-address driver-lost driver-throttle'

echo "a program"
expect 0 memories-plugin check --json plugins/provider-rental.exec
equal "$(with_outcome passed)" "load describe instances prepare $traps driver-power driver-delete secrets cancel threads"
equal "$(printf '%s' "$out" | jq -c '[.plugin.is_driver, .cases[].findings[]]')" '[true]'

echo "a shared object, with the spec of a topology"
compile "$srcdir/tests/kit/driver/rental.c" rental
expect 0 memories-plugin check --json --config "$srcdir/examples/consensus.yaml" plugins/provider-rental.so
equal "$(with_outcome passed)" \
    "load metadata linking describe instances prepare $traps driver-delete secrets leaks borrowed no-memory cancel threads"
equal "$(printf '%s' "$out" | jq -c '[.cases[].findings[]]')" '[]'
equal "$(machine_names)" other0
equal "$(cat logins)" ""

echo "people are told why a case does not apply"
expect 0 memories-plugin check --only driver-power,driver-login,lower,create,firewall plugins/provider-rental.so
contains "$out" "n/a lower: a machine driver does not need this case"
contains "$out" "n/a driver-power: the driver has no function \`power\`"
contains "$out" "n/a driver-login, firewall: this test case requires a real machine: see the option --log-in"
contains "$out" "n/a create: for a machine driver, see the case driver-create"

echo "an interrupted check deletes its machines"
has_machines() { machine_names | finds '^memories-check-'; }
mkdir -m 700 slow
sed 's/"active": "running", //' plugins/provider-rental.exec >slow/provider-rental.exec
chmod 755 slow/provider-rental.exec
memories-plugin check --only driver-create slow/provider-rental.exec &
wait_until 60 has_machines
kill -TERM $!
status=0
wait $! || status=$?
equal "$status $(machine_names)" "143 other0"

echo "dump and doctor"
expect 0 memories-plugin dump plugins/provider-rental.so
contains "$out" "Needs plugin ABI: 1.5"
rm plugins/provider-rental.so
expect 0 memories-plugin doctor --plugin-path "$test_dir/plugins" rental
contains "$out" "provider-rental.exec: loads"
