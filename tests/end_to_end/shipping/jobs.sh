#!/bin/sh
# jobs.sh - workload.jobs and `memories run` on this machine; test_jobs.py has the times and the node's side
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/agent.sh"

cd "$test_dir"
mkdir app
echo one >app/version
cat >shop.yaml <<'END'
name: shop
topology: standalone
provider: local
config:
  update: {watch_s: 0}
  workload:
    directory: app
    environment: {KEY: "secret:key", DATA: "%d"}
    health: {port: 8080}
    services:
      main: echo "$(ls -A %d/.memories-restore 2>/dev/null)" >>%d/starts; exec python3 -S -m http.server --bind %a 8080
      other: {command: sleep 600, environment: {KEY: other}}
    jobs:
      clean: {at: "0 3 29 feb *", command: 'echo "cleaning $(cat version)"; test -e %d/mended'}
END

# ---- The notation ----

refused() {
    expect 3 memories validate shop.yaml --set "workload.jobs.clean.at='$1'"
    contains "$err" "$2"
}
refused "0 0 3 * * *" "expected 5 fields, found 6"
refused "0 24 * * *" '"24" is not an hour'
refused "1, * * * *" '"" is not a minute'
refused "0 0 * * monday" '"monday" is not a day of the week'
refused "0 22-2 * * *" "the range 22-2 ends before it starts"
refused "*/0 * * * *" '"0" is not a valid step'
refused "*/90 * * * *" '"90" is not a valid step'
refused "5/10 * * * *" "write 5-59/10"
refused "0 0 30 2 *" "would never run"
refused "@reboot" "restart: never"
expect 3 memories validate shop.yaml --set workload.jobs.clean.service=nobody
contains "$err" 'there is no service "nobody"'
if [ -e /usr/share/zoneinfo/Europe/Berlin ]; then
    expect 0 memories validate shop.yaml --set workload.jobs.clean.time_zone=Europe/Berlin
    for zone in Europe/Atlantis Europe; do
        expect 3 memories validate shop.yaml --set workload.jobs.clean.time_zone=$zone
        contains "$err" "no time zone \"$zone\""
    done
fi

schedule_of() { memories plan shop.yaml --json --set "workload.jobs.clean.at='$1'" | tr -d ' \n"'; }
contains "$(schedule_of "*/20,07 8-12/2 1 JAN,nov-12 fri-sun")" \
    "either_day:true,is_fixed:false,minutes:[0,7,20,40],hours:[8,10,12],days:[1],months:[1,11,12],weekdays:[0,5,6]"
contains "$(schedule_of @weekly)" "either_day:false,is_fixed:true,minutes:[0],hours:[0]"

# ---- Commands ----

printf hush-hush >key
expect 0 memories deploy shop.yaml --secret key=key
expect 7 memories run shop -- sh -c 'echo "$(cat version) $KEY $1"; echo aside >&2; exit 7' sh "it's %p"
equal "$out" "one hush-hush it's %p"
equal "$err" aside
equal "$(echo piped | memories run shop -- cat)" piped
memories run shop --json -- true | lacks hush
equal "$(memories run shop --service other -- printenv KEY)" other
expect 127 memories run shop -- no-such-program
expect 4 memories run shop --job wash
contains "$err" "available: clean"
expect 2 memories run shop --job clean -- true
memories __complete run shop --job "" | finds ^clean

memories run shop -- sh -c 'trap "exit 9" TERM; echo ready; sleep 600 & wait' >said &
wait_until 60 test -s said
kill $!
code=0
wait $! || code=$?
equal "$code" 9

# ---- A failure, and the recovery ----

expect 1 memories run shop --job clean
equal "$out" "cleaning one"
expect 0 memories status shop --exit-code
contains "$out" "job clean failed with exit code 1"
echo "$out" | finds -E '^clean +scheduled +failed .*-02-29T03:00:00Z'
memories logs shop --service memories-receiver | finds "job clean: cleaning one"
agent_clock 30
agent_start
wait_until 60 agent_has_logged "job clean failed"
memories run shop -- sh -c 'touch "$DATA/mended"'
expect 0 memories run shop --job clean
wait_until 60 agent_has_logged "over after"
agent_stop

# Neither that nor a further job has restarted anything.
expect 0 memories update shop --set 'workload.jobs.more={at: "0 3 29 2 *", command: "true"}' --set workload.jobs_paused=true
memories status shop | finds -E '^more +paused'
equal "$(memories run shop -- sh -c 'wc -l <"$DATA/starts"')" 1

# ---- A restore holds the jobs while the programs start, and no longer ----

expect 0 memories backup shop shop.backup
memories run shop -- sh -c 'trap "" HUP TERM; echo ready; while sleep 0.1; do touch "$DATA/late"; done' >writing &
wait_until 60 test -s writing
expect 0 memories restore shop shop.backup --yes
expect 0 memories exec shop -- test ! -e late
equal "$(memories run shop -- sh -c 'tail -n 1 "$DATA/starts"')" kept
expect 0 memories run shop --job clean
expect 0 memories delete shop --yes
