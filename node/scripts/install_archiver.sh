#!/bin/sh
# install_archiver.sh MAY_INSTALL COMMAND...: runs the command once the programs for archives are there. It needs retry.sh.
say() { echo "$*" >&2; }
missing= had_postgresql=$(command -v pg_ctlcluster)
for name in python3 pgbackrest restic; do command -v $name >/dev/null || missing="$missing $name"; done
# shellcheck disable=SC2086 # a word for each
if [ "$missing" ] && ! { $1 && retry 300 "install$missing" apt_install $missing ca-certificates </dev/null >&2; }; then
    say "memories: an archive needs programs that $(uname -n) lacks: apt-get install$missing"
    exit 69
fi
# pgBackRest brings the unit for the distribution's own clusters, which would be in the way of a later database.
[ -z "$missing" ] || [ "$had_postgresql" ] || systemctl --quiet disable --now postgresql 2>/dev/null
shift
exec "$@"
