#!/bin/sh
# booted.sh - an engine under a real systemd: one containerd, clean stops, limits, and updates of the node's system
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"

[ "$(id -u)" -eq 0 ] || skip "not root"
command -v systemd-nspawn >/dev/null || skip "systemd-nspawn is not installed (apt-get install systemd-container)"
need_swarm
machine_root

# It writes into its volume when it begins, with its limit of open files, and when it has taken 7 seconds to end.
cat >"$test_dir/slow.c" <<'END'
#include <signal.h>
#include <stdio.h>
#include <sys/resource.h>
#include <unistd.h>

int main(void)
{
    sigset_t set;
    int signal;
    struct rlimit limit;
    FILE *diary = fopen("/data/diary", "a");
    sigemptyset(&set);
    sigaddset(&set, SIGTERM);
    sigprocmask(SIG_BLOCK, &set, NULL);
    getrlimit(RLIMIT_NOFILE, &limit);
    fprintf(diary, "began with %lu\n", (unsigned long)limit.rlim_cur);
    fflush(diary);
    sigwait(&set, &signal);
    sleep(7);
    fputs("ended\n", diary);
}
END
$CC -static -o "$test_dir/slow" "$test_dir/slow.c"
sh "$srcdir/server/image.sh" "$test_dir/slow" "$test_dir/slow.tar" slow:1
cat >"$test_dir/swarm.yaml" <<END
topology: swarmed
provider: local
config:
  isolation: machine
  swarm: {manager_nodes: 1, worker_nodes: 1}
  services:
    - {name: slow, image: slow, image_archive: $test_dir/slow.tar, placement: {node: worker-1}, volumes: [{name: data, path: /data}]}
END
id=booted
expect 0 memories deploy "$test_dir/swarm.yaml" --name $id
on_worker() { memories exec $id --node worker-1 -- "$@"; }
diary_is() { [ "$(on_worker cat docker/volumes/data/_data/diary)" = "$(printf '%s\n' "$@")" ]; }
engine_process() { on_worker systemctl show -P MainPID memories-dockerd.service; }

expect 0 on_worker systemd-analyze verify memories-dockerd.service
equal "$out$err" ""
equal "$(on_worker pgrep -cx containerd)" 1
equal "$(on_worker systemctl is-active containerd.service)" active
# shellcheck disable=SC2016 # for the shell there
contains "$(on_worker sh -c 'docker inspect -f "{{.HostConfig.LogConfig.Config}}" $(docker ps -q)')" "max-file:3 max-size:10m"

echo "an engine that restarts lets its container end first; the next one does not get containerd's limit"
files=$(on_worker prlimit --pid "$(engine_process)" --nofile --noheadings --output HARD | tr -d ' ')
on_worker prlimit --pid "$(on_worker pgrep -x containerd)" --nofile=1024:
on_worker systemctl restart memories-dockerd.service
wait_until 60 diary_is "began with $files" ended "began with $files"
equal "$(on_worker pgrep -cx slow)" 1
equal "$(on_worker pgrep -cx containerd)" 1
wait_until 60 is_running

echo "updates of the system are told, and take effect with a restart"
holds 'not d.get("warnings")' status || fail "a warning without a reason: $(status)"
# shellcheck disable=SC2016 # for the shell there
on_worker sh -c 'libc=$(realpath /usr/lib/*/libc.so.6) && cp -p "$libc" "$libc.new" && mv "$libc.new" "$libc"'
expect 0 memories status $id --exit-code
contains "$out" "Warning: a restart is required on worker-1 (dockerd has not been restarted since its executable or a library was replaced); run: memories restart"
memories exec $id --node manager-1 -- touch /run/reboot-required
contains "$(memories status $id)" "a restart is required on manager-1 (an update needs a reboot), worker-1 (dockerd"

# The root file system has needrestart if it was made with --package needrestart.
if on_worker apt-get -q -y --no-install-recommends install needrestart >"$test_dir/apt" 2>&1; then
    before=$(engine_process)/$(on_worker pgrep -x containerd)
    expect 0 on_worker needrestart -l -r a
    contains "$out$err" "systemctl restart memories-dockerd.service" # what it leaves to the operator
    equal "$(engine_process)/$(on_worker pgrep -x containerd)" "$before"
fi

expect 0 memories restart $id
holds 'd["status"] == "running" and not d.get("warnings")' status || fail "after the restart: $(status)"
diary_is "began with $files" ended "began with $files" ended "began with $files" || fail "the container was cut off"
equal "$(on_worker pgrep -cx containerd)" 1
expect 0 memories delete $id
