#!/bin/sh
# walk.sh - memories is killed at the commits of deploy, heal and delete, and no machine of a driver stays unrecorded
#
# Each commit has a point before it and one after it. Unless MEMORIES_TEST_EXHAUSTIVE is set, every fifth point is taken.
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/hoster.sh"

hosts_network "$@"
hoster_start
without_watchdog
cd "$test_dir"
printf '%s\n' 'topology: standalone' 'provider: hoster' 'config: {workload: {command: [sleep, infinity]}}' >site.yaml

step=5
[ -z "${MEMORIES_TEST_EXHAUSTIVE:-}" ] || step=1

# is_killed_at POINT ARGUMENT… - fails if the command has succeeded before that point
is_killed_at() {
    code=0 crash_at=$1
    shift
    MEMORIES_CRASH_AT=$crash_at "$builddir/tests/end_to_end/memories-crash" "$@" >command.log 2>&1 || code=$?
    [ $code -eq 0 ] || [ $code -eq 137 ] || fail "memories $* has exited with $code: $(cat command.log)"
    [ $code -ne 0 ]
}

is_recorded() { [ "$(memories list --json | jq length)" -eq 1 ]; }

has_one_running_machine() {
    equal "$(memories show site --json | jq -r .status)" running
    equal "$(hoster_machines | jq -r '.[].id')" \
        "$(memories show site --json | jq -r '.resources[] | select(.key == "machine/node1").outputs.instance_id')"
}

delete_all() {
    ! is_recorded || expect 0 memories delete site --yes
    equal "$(machine_count)" 0
}

# After every other kill the deployment is finished, and after the rest it is deleted at once.
kills=0
while is_killed_at $((kills * step + 1)) deploy site.yaml --name site; do
    kills=$((kills + 1))
    echo "deploy, killed at point $crash_at"
    if [ $((kills % 2)) -eq 0 ] && is_recorded; then
        expect 0 memories resume site
        has_one_running_machine
    fi
    delete_all
done
[ $kills -ge 4 ] || fail "deploy had only $kills points"

kills=0
while is_killed_at $((kills * step + 2)) heal site --node node1 --allow-data-loss --yes; do
    kills=$((kills + 1))
    echo "heal, killed at point $crash_at"
    expect 0 memories resume site
    has_one_running_machine
done
[ $kills -ge 4 ] || fail "heal had only $kills points"
has_one_running_machine

kills=0
while is_killed_at $((kills * step + 3)) delete site --yes; do
    kills=$((kills + 1))
    echo "delete, killed at point $crash_at"
    delete_all
    expect 0 memories deploy site.yaml --name site
done
[ $kills -ge 2 ] || fail "delete had only $kills points"
equal "$(machine_count)" 0
