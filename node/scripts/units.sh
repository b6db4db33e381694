#!/bin/sh
# units.sh - what systemd knows about the services of a node: run on the node, as root
#
#     sh -c "$(cat units.sh)" sh LOG_DIRECTORY UNITS LINES
#
# UNITS: how the names of the services' units begin. For each service it prints one line, and then the last LINES lines of its
# log, each behind a "|". The words are those of "Programs" in docs/sdk/documents.md:
#
#     NAME STATE RESTARTS SHORT_RUNS STARTED_S UP_S [exit CODE | signal NUMBER]
#
# The STATE "launching" is "waiting" with a "launcher", and "stopped" is "exited" with "stopped".
# STARTED_S is the time of the last start, in seconds since 1970. It is -1 if there was none, as is UP_S if nothing runs. A line "!node" or
# "!program" after the log says that a restart of the node, or of this program, is due.
set -u
export LC_ALL=C TZ=UTC
logs=$1 units=$2 lines=$3
# A service that has been running for so many seconds has recovered.
steady_s=10

# Sets a variable for each property of a unit. A process for each would take most of this script's time.
read_properties() {
    active='' sub='' main='' end_code='' end_status='' restart='' job='' group='' wants='' started='' restarts=''
    while IFS='=' read -r key value; do
        case $key in
        ActiveState) active=$value ;; SubState) sub=$value ;; MainPID) main=$value ;;
        ExecMainCode) end_code=$value ;; ExecMainStatus) end_status=$value ;; ExecMainStartTimestamp) started=$value ;;
        Restart) restart=$value ;; NRestarts) restarts=$value ;; Job) job=$value ;;
        ControlGroup) group=$value ;; Wants) wants=$value ;;
        esac
    done <<END
$(systemctl show "$1")
END
}

journal() { journalctl --quiet --boot --unit "$unit" --since -5min --lines 200 --output cat; }

# The kernel's lines on this node's processes that it has killed for lack of memory within the last hour, also before a boot.
own_groups=$units
[ ! -e "/etc/systemd/system/${units}dockerd.service" ] || own_groups="($units|docker)"
memory_kills=$(journalctl --quiet _TRANSPORT=kernel --since -1h --output short-iso |
    grep -E "oom-kill:.*,task_memcg=[^,]*/$own_groups")
memory_remedy='add swap, use a larger machine, or have it use less memory'

# explain_kill EXIT: a shell reports its child's signal 9 as 137.
explain_kill() {
    case $1 in 'signal 9' | 'exit 137') ;; *) return ;; esac
    case $memory_kills in *"/$unit,"*) echo "memories: the kernel killed the service for lack of memory; $memory_remedy" ;; esac
}

# any_file NAME PATTERN: whether that file in /proc matches for one of the unit's processes.
any_file() {
    file=$1 pattern=$2
    set --
    for process in $processes; do set -- "$@" "/proc/$process/$file"; done
    [ $# != 0 ] && grep -Eqs "$pattern" "$@"
}

# Whether a signal has stopped the unit's first process, or another one of its process group.
is_halted() {
    any_file stat "^$main .*\) T |\) T [0-9]+ $main "
}

# The first process is still `receiver.py launch CONFIGURATION NAME`. With further words it runs a stand-in.
is_launcher() {
    tr '\000' ' ' 2>/dev/null <"/proc/$main/cmdline" | grep -Eq '/shipping/receiver.py launch [^ ]+ [^ ]+ $'
}

# systemd would have started it again, had it ended by itself.
is_stopped() { [ "$restart" = always ] && [ "$end_code" != 0 ] && [ -z "$job" ]; }

state() {
    case $active/$sub in
    failed/*) echo failed ;;
    */auto-restart* | */start-pre) echo waiting ;;
    inactive/*) if is_stopped; then echo stopped; else echo exited; fi ;;
    */exited) echo exited ;;
    *) if is_halted; then echo halted; elif is_launcher; then echo launching; else echo running; fi ;;
    esac
}

# systemd forgets how a program has ended when it starts it again. The journal has it, except for an end with 0.
last_exit() {
    case $end_code in
    1) echo "exit $end_status" ;;
    2 | 3) echo "signal $end_status" ;;
    *) journal | sed -n 's/.*Main process exited, code=exited, status=\([0-9]*\).*/exit \1/p
        s/.*Main process exited, code=[a-z]*, status=\([0-9]*\).*/signal \1/p' | tail -n 1 ;;
    esac
}

# last_lines LOG EXIT: a program in Go, such as dockerd or etcd, says why it crashes above a long stack trace, and ends with 2.
last_lines() {
    if [ "$2" = "exit 2" ] && [ "$lines" -gt 0 ]; then
        cause=$(tail -c 262144 "$1" | grep -a -e '^panic: ' -e '^fatal error: ' | tail -n 1)
        # With JSON logs, such as those of etcd, a panic repeats only the message of the entry that has its cause.
        entry=$(tail -c 262144 "$1" | grep -a '^{"level":"panic"' | tail -n 1)
        case $entry in *"${cause#panic: }"*) cause=${cause:+$entry} ;; esac
        [ -z "$cause" ] || tail -n "$lines" "$1" | grep -aqF -e "$cause" || printf '%s\n...\n' "$cause"
    fi
    case $1 in
    */memories-gateway.log) tail -n 10000 "$1" | grep -av '^request ' | tail -n "$lines" ;;
    *) tail -n "$lines" "$1" ;;
    esac | tr -d '\000' # text that has expired on `local`
}

# The unit's processes, and the first ones of the system's services that it wants.
list_processes() {
    echo "$main"
    [ -z "$group" ] || cat "/sys/fs/cgroup$group/cgroup.procs" "/sys/fs/cgroup/systemd$group/cgroup.procs" 2>/dev/null
    for wanted in $wants; do
        case $wanted in *.service) systemctl show --property MainPID --value "$wanted" ;; esac
    done
}

# Whether one of them runs code from a file that is gone. Programs also remove files of their own after they have mapped
# them: so only a service's program itself counts, and what is where packages are installed.
is_replaced() {
    case $(readlink "/proc/$main/exe" 2>/dev/null) in /memfd:*) ;; *' (deleted)') return 0 ;; esac
    any_file maps '^[^ ]+ r-x[^/]+/(usr|opt|lib|lib64|bin|sbin)/.* \(deleted\)$'
}

# The unit that sets the node up comes first: if it has ended, the others are seen as it has left them.
list=$(systemctl list-units --all --plain --no-legend "$units*.service" | cut -d ' ' -f 1)
for unit in $(echo "$list" | grep -Fx "${units}bootstrap.service") $(echo "$list" | grep -Fvx "${units}bootstrap.service"); do
    name=${unit#"$units"}
    name=${name%.service}
    now_s=$(date +%s) # first, so that a slow node does not make a program seem older than it is
    read_properties "$unit"
    processes=$(list_processes)
    state=$(state) started_s=-1 up_s=-1
    started=${started#[A-Z][a-z][a-z] } # the date of uutils may not take a weekday, or a zone
    case $started in '' | n/a) ;; *) started_s=$(date -d "${started% UTC}" +%s) ;; esac
    if [ "$main" != 0 ] && [ "$started_s" -gt 0 ]; then up_s=$((now_s > started_s ? now_s - started_s : 0)); fi
    short_runs=0
    if [ "$up_s" -lt $steady_s ] && [ "$restarts" != 0 ]; then
        short_runs=$(journal | grep -c 'Scheduled restart job')
    fi
    ending=$(last_exit)
    if [ "$sub/$restarts" = start-pre/0 ]; then ending=; fi # the delay of a start that was asked for
    echo "$name $state $restarts $short_runs $started_s $up_s $ending"
    last_lines "$logs/$name.log" "$ending" 2>/dev/null | cut -b 1-1000 | sed 's/^/|/'
    [ "$lines" = 0 ] || explain_kill "$ending" | sed 's/^/|/'
    if [ -e /run/reboot-required ]; then echo '!node'; elif is_replaced; then echo '!program'; fi
done
