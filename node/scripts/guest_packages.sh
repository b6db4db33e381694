# shellcheck shell=sh disable=SC2154
# guest_packages.sh - functions that install packages on a machine that is somebody else's
#
# The packages that the host has stay as they are, and so do their units. The units of new ones are disabled, since the
# node's services run in their place. install_packages needs retry.sh, `say TEXT` and `fail TEXT`.
policy=/usr/sbin/policy-rc.d policy_line='exit 101 # while memories installs packages'
cluster_policy=/etc/postgresql-common/createcluster.d/memories.conf
packages_lock=/run/memories.packages.lock reason_file=/run/$stem.reason
due_packages=$guests/$stem/packages # they may be installed by now, but their units are not yet disabled

# lock_packages [OPTION of flock]...: until the subshell ends.
# shellcheck disable=SC2120 # guest.sh passes options
lock_packages() { (umask 077 && : >>$packages_lock) && exec 8<$packages_lock && flock "$@" 8; }

# A policy of the host's own is left to decide whether a new package's units start.
add_policy() {
    if [ -e $policy ] || [ -L $policy ]; then return; fi
    printf '#!/bin/sh\n%s\n' "$policy_line" >$policy.memories && chmod 0755 $policy.memories &&
        sync $policy.memories && mv $policy.memories $policy
}

# The unit of a new postgresql-common is disabled, so the cluster that Debian creates would only take time and space.
add_cluster_policy() {
    case "$new_packages " in *' postgresql-common '* | *' postgresql '*)
        install -d "${cluster_policy%/*}" && echo 'create_main_cluster = false' >$cluster_policy ;;
    esac
}

drop_policy() {
    [ ! -e $cluster_policy ] || { rm $cluster_policy && rmdir -p --ignore-fail-on-non-empty "${cluster_policy%/*}"; }
    rm -f $policy.memories
    ! grep -qsxF "$policy_line" $policy || rm $policy
}

package_status() { dpkg-query -W -f '${db:Status-Status}' "$1" 2>/dev/null; }

# has_package NAME [COMMAND]...: its commands may come from another package, or from none.
has_package() {
    package=$1 is_found=''
    shift
    for command; do
        if command -v -- "$command" >/dev/null; then is_found=yes; else is_found='' && break; fi
    done
    # pgBackRest brings pg_ctlcluster, but no server.
    [ "$package" != postgresql ] || ls /usr/lib/postgresql/*/bin/postgres >/dev/null 2>&1 || is_found=''
    [ -n "$is_found" ] || [ "$(package_status "$package")" = installed ]
}

# One that dpkg is in the middle of, as during the host's upgrades, is waited for, but is not new.
wanted_packages='' new_packages='' was_interrupted=''
want_package() {
    if [ -s "$due_packages" ] && grep -qsxF -e "$1" "$due_packages"; then
        new_packages="$new_packages $1" was_interrupted=yes
    else
        ! has_package "$@" || return 0
        case $(package_status "$1") in '' | not-installed | config-files) new_packages="$new_packages $1" ;; esac
    fi
    wanted_packages="$wanted_packages $1"
}

# Descriptions are two fifths of the lists. A host that has them keeps them: apt would delete what it does not fetch.
# A power cut may have left empty lists, which apt would take for current ones.
update_lists() {
    find /var/lib/apt/lists -maxdepth 1 -type f -name '*_*' -empty -delete
    set -- /var/lib/apt/lists/*_Translation-*
    if [ -e "$1" ]; then apt_get update; else apt_get -o Acquire::Languages=none update; fi
}

# dpkg may have unpacked a part of a package, or one without those that it needs. apt mends neither unless it is asked.
# shellcheck disable=SC2046 # a word for each
finish_interrupted() {
    [ -n "$was_interrupted" ] || return 0
    dpkg --force-confold --configure -a || :
    install_keeping --fix-broken --reinstall $(dpkg-query -W -f '${binary:Package} ${db:Status-Status}\n' |
        sed -n 's/ half-installed$//p')
}

install_keeping() { apt_get install --no-remove -o Dpkg::Options::=--force-confold "$@"; }

# Like apt_install of retry.sh. The bootstrap reloads systemd later.
# shellcheck disable=SC2086 # a word for each
try_packages() (
    lock_packages && { update_lists || [ $tries -ge 3 ]; } || exit
    add_policy && add_cluster_policy && finish_interrupted && install_keeping "$@"
    code=$?
    drop_policy
    for unit in $(dpkg -L $new_packages 2>/dev/null |
        sed -En 's#^(/usr)?/lib/systemd/system/([^/@]*\.(service|socket))$#\2#p'); do
        systemctl disable --no-reload --now "$unit"
    done
    exit $code
)

# shellcheck disable=SC2086 # a word for each
install_packages() {
    if [ -n "$wanted_packages" ]; then
        say "installing$wanted_packages"
        { printf '%s\n' $new_packages >"$due_packages" && sync -f "$due_packages" &&
            retry 600 "install$wanted_packages" try_packages $wanted_packages; } ||
            fail "these packages can't be installed:$wanted_packages"
        rm -f "$reason_file"
        sync -f /etc /usr /var
    fi
    rm -f "$due_packages"
    wanted_packages='' new_packages='' was_interrupted=''
}
