# shellcheck shell=sh disable=SC2154 # what tests/env.sh and cloud.sh define
# cloud_trial.sh - the stages of a trial on a simulated cloud
#
#     try_stages CODE STAGE…   the trial ends with this code, and leaves nothing; its report is $report
#     told EXPRESSION          what it makes of the report `d`, of its `stages` by name, and of steps(STAGE, STATUS)
#     on_progress LINE         gets each event of the trial, whose process is $trial; a test may define its own

report=$test_dir/report.json

told() { python3 -c 'import json, sys
d = json.load(open(sys.argv[1]))
stages = {stage["stage"]: stage for stage in d["stages"]}
def steps(stage, status): return " ".join(step["name"] for step in stages[stage]["steps"] if step["status"] == status)
print(eval(sys.argv[2]))' "$report" "$1"; }

# send_log LINE: simulated machines have no log agent. This sends a line of the only node in its place.
send_log() {
    case $cloud_name in
    aws) entry="state['logGroup'][0]['id'], 'node1/workload', 0" ;;
    gcp) entry="'workload', state['instances'][0]['name'], 0" ;;
    azure) entry="state['virtualMachines'][0]['name'], 0, 'workload'" ;;
    esac
    cloud_steer logs "$(cloud_ask "json.dumps([[$entry, '$1']])")"
}

on_progress() {
    case $1 in
    *"waiting for the node's logs"*) send_log listening ;;
    *"has reached its package mirror"*)
        [ -z "${cloud_machine_root:-}" ] || wait_until 300 has_reached_mirror
        send_log 'the mirror was reached'
        ;;
    esac
}

try_stages() {
    wanted_code=$1 code=0
    shift
    for stage; do
        set -- "$@" --stage "$stage"
        shift
    done
    [ -p "$test_dir/events" ] || mkfifo "$test_dir/events"
    memories doctor "$cloud_name" --region "$cloud_region" --trial --yes --events --report "$report" "$@" \
        >"$test_dir/found" 2>"$test_dir/events" &
    trial=$!
    while read -r line; do
        printf '%s\n' "$line" >>"$test_dir/progress"
        on_progress "$line"
    done <"$test_dir/events"
    wait $trial || code=$?
    out=$(cat "$test_dir/found")
    sed 's/^/    /' "$test_dir/found" # run-tests.sh takes a line that begins with "skipped:" for a skipped test
    [ -z "${MEMORIES_TEST_REPORTS:-}" ] || cp "$report" "$MEMORIES_TEST_REPORTS/$cloud_name.json"
    [ "$code" = "$wanted_code" ] || fail "the trial has ended with $code: $(tail "$test_dir/progress")"
    cloud_is state '{}'
    equal "$(memories list)" ""
    equal "$(told 'd["remove_with"]')" None
    prints_nothing find "$MEMORIES_STATE_DIR" -name 'copy.*' # of backups
}

# Machines can't download the clouds' log agents here, and would try for minutes. So their image has agents that do nothing.
add_idle_agents() (
    mkdir "$MEMORIES_TEST_MACHINES/.image"
    cd "$MEMORIES_TEST_MACHINES/.image" || exit
    mkdir -p etc/google-cloud-ops-agent etc/systemd/system var/lib/dpkg
    echo '#!/bin/sh' | install -D /dev/stdin opt/aws/amazon-cloudwatch-agent/bin/amazon-cloudwatch-agent-ctl
    printf '[Service]\nExecStart=/bin/true\n' >etc/systemd/system/google-cloud-ops-agent.service
    printf '%s\n' 'Package: google-cloud-ops-agent' 'Status: install ok installed' 'Version: 1' 'Architecture: all' \
        'Maintainer: none' 'Description: none' '' | cat - "$cloud_machine_root/var/lib/dpkg/status" >var/lib/dpkg/status
)

has_reached_mirror() { grep -qs 'the mirror was reached' "$MEMORIES_TEST_MACHINES"/*/upper/var/log/memories/workload.log; }

# Machines can't reach PyPI, so the trial gets a copy of the example that takes their distribution's packages.
use_offline_example() {
    . "$srcdir/tests/end_to_end/lib/django.sh"
    MEMORIES_EXAMPLE_DIR=$test_dir/examples
    mkdir "$MEMORIES_EXAMPLE_DIR"
    copy_django "$MEMORIES_EXAMPLE_DIR/django"
    echo '    packages: [{name: python3-django}, {name: python3-gunicorn}, {name: python3-psycopg2}]' \
        >>"$MEMORIES_EXAMPLE_DIR/django/memories.yaml"
}

# The settings of whoever runs the tests are not for simulated machines.
use_bare_ssh() {
    command -v ssh >/dev/null || skip "ssh is not installed (apt-get install openssh-client)"
    printf '#!/bin/sh\nexec %s -F /dev/null "$@"\n' "$(command -v ssh)" | install -D /dev/stdin "$test_dir/bare-ssh/ssh"
    PATH=$test_dir/bare-ssh:$PATH
}

# Without CAP_SYS_RESOURCE the kernel grows no file system that is mounted.
can_grow() { [ $((0x$(sed -n 's/^CapEff:\s*//p' /proc/self/status) >> 24 & 1)) = 1 ]; }

# full_trial [STAGE…]: on booted machines; by default the stages without the example, since all take too long for one test.
# MEMORIES_TEST_REPORTS may name a directory that gets the report.
full_trial() {
    [ $# -gt 0 ] || set -- server swarm cluster private
    case " $* " in *" all "*) set -- server swarm cluster private application postgres ;; esac
    case $* in *application* | *postgres*) use_offline_example ;; esac
    use_bare_ssh
    add_idle_agents
    ends_with=0 grows="grow "
    case $* in *application*) can_grow || ends_with=1 grows= ;; esac
    [ -n "$grows" ] || skip_part "a mounted ext4 grows only with CAP_SYS_RESOURCE"
    try_stages $ends_with "$@"
    for stage; do
        case $stage in
        server) worked="note update logs metrics stop start reconfigure kept status backup recover" ;;
        swarm) worked="note drain backup network status" ;;
        cluster) worked="note replace kept status backup" ;;
        private) worked="logs$(told '" reconfigure" * ("reconfigure" not in steps("private", "skipped"))')" ;;
        application) worked="row backup run ${grows}grown replace kept restore status" ;;
        postgres) worked="app-deploy row backup replace status kept app-delete app-left" ;;
        esac
        equal "$(told "steps('$stage', 'ok')")" "deploy marks $worked delete left"
    done
    [ -n "$grows" ] || contains "$out" "failed: grow: the disk is larger, but the database's file system has"
    case $* in
    *swarm*) equal "$(told '" ".join(stages["swarm"]["delays_ms"])')" "create first_boot health visibility drain disappearance" ;;
    esac
    equal "$(cat "$test_dir/$cloud_name.log")" ""
}

# The report has no account, address, path or key of the simulated cloud, and the provider can be replayed on it.
report_is_usable() {
    for pattern in 123456789012 memories-tests 11111111-2222 '198\.51\.100\.' '203\.0\.113\.' "$test_dir" AAAAC3Nza 'PRIVATE KEY' \
        cloud-config H4sI; do
        equal "$(matching -m 3 -B 3 "$pattern" "$report")" ""
    done
    expect 0 python3 "$srcdir/tests/replay/replay.py" "$report" "$report"
    printf '%s\n' "$out" | finds '^\([0-9]*\) of \1 replies fed, findings: 0$'
    printf '%s\n' "$out" | lacks '^no row'
}
