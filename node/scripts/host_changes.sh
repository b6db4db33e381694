# shellcheck shell=sh disable=SC2154,SC1091
# host_changes.sh - how a node's machine differs from what the node relies on. It follows units.sh, and changes nothing.
#
# Each change is a line "~KIND SENTENCE"; docs/providers/ssh.md has the kinds. reliance.sh and the updater have written the
# records. A provider adds changes by the script `changes` among the node's own, which prints such lines.
stem=${units%-}
record=/etc/apt/apt.conf.d/$stem data=/var/lib/$stem/data first_system='' packages='' built='' is_stranded=''
[ "$stem" != memories ] || data=/var/lib/memories
[ ! -e "$record" ] || { read -r _ _ first_system && read -r _ _ packages; } <"$record"
[ ! -e "/etc/$stem/shipping/private/built-for" ] || read -r built <"/etc/$stem/shipping/private/built-for"

# No reboot is advised before the programs can start again.
compare_system() {
    python=$(PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/bin python3 -V 2>/dev/null)
    python=${python%.*} venv=/etc/$stem/app/.venv
    . /etc/os-release
    now="${ID:-} ${VERSION_ID:-}, $python"
    # Earlier releases have recorded no system.
    [ -n "$built" ] || [ ! -L "$venv" ] || grep -qsF "version = ${python#Python }." "$venv/pyvenv.cfg" ||
        built=$(sed -En 's/^version = ([0-9]+[.][0-9]+).*/Python \1/p' "$venv/pyvenv.cfg" 2>/dev/null)
    if [ "${built:-$now}" != "$now" ]; then
        echo "~build the application was built for $built, and may not start on $now"
    elif [ "${first_system:-$now}" != "$now" ] && [ -z "$is_stranded" ]; then
        echo "~system the node was set up on $first_system, and now runs $now"
    fi
}

# shellcheck disable=SC2086,SC3013 # a word for each
compare_packages() {
    [ -e "$record" ] && [ /var/lib/dpkg/status -nt "$record" ] || return 0
    present=$(dpkg-query -W -f '${db:Status-Status} ${Package}\n' $packages 2>/dev/null |
        sed -E '/^(not-installed|config-files) /d; s/.* //')
    removed=$(echo "$packages" | tr ' ' '\n' | grep -vxF -e "$present" | xargs)
    [ -z "$removed" ] || echo "~packages required packages were removed: $removed"
}

# compare_database SERVICE CLUSTER. A version that the node has asked for by its number is not outdated.
compare_database() {
    [ -e "/etc/systemd/system/$units$1.service" ] && [ -f "$2/PG_VERSION" ] || return 0
    version=$(head -c 3 "$2/PG_VERSION" | tr -cd 0-9)
    for program in /usr/lib/postgresql/[1-9][0-9]/bin/postgres; do newest=${program%/bin/*}; done
    newest=${newest##*/}
    if [ ! -e "/usr/lib/postgresql/$version/bin/postgres" ]; then
        is_stranded=yes
        echo "~database the data needs PostgreSQL $version, which was removed; run on the node: apt-get install postgresql-$version." \
            "If the system has no such package, add a source first: /usr/share/postgresql-common/pgdg/apt.postgresql.org.sh"
    elif [ ! -e "$record" ] &&
        grep -sx -A 2 "Package: postgresql-$version" /var/lib/apt/extended_states | grep -qx 'Auto-Installed: 1'; then
        echo "~autoremove after an upgrade of the system, apt may remove the PostgreSQL version that the data needs;" \
            "run on the node: apt-mark manual postgresql-$version"
    elif [ "$newest" != "$version" ] && ! echo "$packages" | grep -qw "postgresql-$version"; then
        echo "~database_version the database stays on PostgreSQL $version, although $newest is installed; to upgrade, see" \
            docs/topologies/postgres/upgrade.md
    fi
}

# Builds, jobs and other commands report their own kills.
report_memory_kills() {
    kills=$(printf '%s\n' "$memory_kills" | sed -En "\#/${units}memories-receiver[.]service,#d
        s#^([^ ]*) .*task_memcg=[^,]*/$units([^/,]*)[.]service,.*#\1 \2#p
        s#^([^ ]*) .*CONSTRAINT_MEMCG.*#\1 a container at its own limit#p
        s#^([^ ]*) .*task_memcg=.*#\1 a container#p")
    [ -n "$kills" ] || return 0
    services=$(echo "$kills" | cut -d ' ' -f 2- | sort -u | paste -s -d , | sed 's/,/, /g')
    last=$(echo "$kills" | tail -n 1 | cut -c 12-16)
    total_kib=$(sed -n 's/^MemTotal: *\([0-9]*\).*/\1/p' /proc/meminfo)
    echo "~memory the kernel has killed a process of $services for lack of memory, last at $last UTC" \
        "(kills in the last hour: $(echo "$kills" | wc -l); the machine has $((total_kib / 1024)) MiB); $memory_remedy"
}

# No signal ends an nvidia-smi that hangs in the driver. So this waits only for its output, and the lock keeps further ones
# from piling up. Waiting for the lock has to outlast the timeout, or it would pass for an empty answer.
ask_gpus() {
    (flock -w 15 /run/memories-gpus.lock nvidia-smi -L </dev/null 2>&1 &) | timeout 5 cat
}

# Only a cloud's node is judged: one that expects GPUs (gpu.sh), or finds some. A container sees those of its host.
check_gpus() {
    [ "$stem" = memories ] && [ -e /usr/local/lib/memories/bootstrap ] && [ ! -e /usr/local/lib/memories/guest ] || return 0
    on_bus=$(grep -ls '^pci:v000010DE.*bc03' /sys/bus/pci/devices/*/modalias | wc -l)
    if ! expected=$(cat /run/memories-gpus 2>/dev/null); then
        [ "$on_bus" != 0 ] && [ ! -e /run/systemd/container ] || return 0
        expected=$on_bus
    fi
    [ "$(systemctl is-active memories-bootstrap.service)" != activating ] || return 0

    if [ "$on_bus" = 0 ]; then
        echo "~gpu the GPU does not respond: the machine has no NVIDIA GPU on its PCI bus"
    elif [ -e /usr/local/lib/memories/gpu-unfinished ]; then
        echo "~gpu the GPU does not respond: the driver could not be installed, see $logs/bootstrap.log on the node"
    elif ! command -v nvidia-smi >/dev/null; then
        echo "~gpu_driver the GPU does not respond: NVIDIA's driver is not installed; see docs/providers/gpus.md"
    elif ! answer=$(ask_gpus); then
        echo "~gpu the GPU does not respond: nvidia-smi timed out after 5 s"
    else
        count_gpus "$answer" $((expected > on_bus ? expected : on_bus))
    fi
}

# count_gpus OUTPUT_OF_NVIDIA_SMI EXPECTED
count_gpus() {
    answering=$(echo "$1" | grep -c '^GPU [0-9]*: ')
    complaint=$(echo "$1" | grep -v -e '^GPU [0-9]*: ' -e '^ ' -e '^$' | head -n 1 | cut -b 1-200)
    if [ "$answering" -lt "$2" ]; then
        echo "~gpu the GPU does not respond: nvidia-smi lists $answering of $2${complaint:+, and says: ${complaint%.}}"
    elif [ -e /run/memories-gpus ] && [ ! -e /dev/nvidia-uvm ]; then
        echo "~gpu the GPU does not respond: /dev/nvidia-uvm is missing, which CUDA needs"
    fi
}

report_memory_kills
check_gpus
compare_database memories-database "$data/.database/live/cluster"
compare_database patroni "$data/postgres/data"
compare_system
compare_packages
[ ! -e "/usr/local/lib/$stem/changes" ] || sh "/usr/local/lib/$stem/changes" "$stem" || :
