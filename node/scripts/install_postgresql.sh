#!/bin/sh
# install_postgresql.sh SOURCE VERSION EXTENSION...: sees that the node has this version (0: any), and the extensions for
# it and for the version of its data. SOURCE: distribution, pgdg, or none if nothing may be installed. It needs retry.sh.
source=$1 version=$2 missing= wanted=
shift 2
say() { echo "memories note: $*"; } # the receiver passes such lines on
present=$(head -qc 3 postgres/data/PG_VERSION .database/live/cluster/PG_VERSION 2>/dev/null | tr -cd '0-9\n')
[ "$version" != 0 ] || version=${present:-$(find /usr/lib/postgresql/*/bin/postgres | cut -d / -f 5 | sort -n | tail -n 1)}
for major in $({ echo "$version" && echo "$present"; } | sort -u); do
    [ -e "/usr/lib/postgresql/$major/bin/postgres" ] || missing="$missing postgresql-$major"
    for extension; do
        case $extension in
        postgis* | address_standardizer*) name=postgis-3 ;;
        vector) name=pgvector ;;
        pg_cron | pg_partman | pg_rational | pg_repack | pg_similarity) name=${extension#pg_} ;;
        *) name=$(echo "$extension" | tr _ -) ;;
        esac
        wanted="$wanted $major/extension/$extension.control:postgresql-$major-$name"
    done
done

# shellcheck disable=SC2086 # a word for each
install_missing() {
    [ -n "$missing" ] || return 0
    [ "$source" != none ] || { echo "this machine lacks packages: apt-get install$missing" && exit 1; }
    [ "$source" != pgdg ] || grep -rqs apt.postgresql.org /etc/apt/sources.list* ||
        retry 300 "add PostgreSQL's repository" /usr/share/postgresql-common/pgdg/apt.postgresql.org.sh -y
    retry 120 "read the lists of packages" apt_get -o APT::Update::Error-Mode=any update
    apt_get -s install $missing >/dev/null && retry 300 "install$missing" apt_install --no-remove $missing && return
    echo "can't install$missing; check config.postgres, or take PostgreSQL's own packages by postgres.repository: pgdg"
    exit 1
}

# The server comes first, since it brings many extensions. An archive needs a pgBackRest that knows it.
[ -z "$missing" ] || [ "$source" != pgdg ] || [ ! -e /usr/bin/pgbackrest ] || missing="$missing pgbackrest"
install_missing
missing=
for pair in $wanted; do
    [ -e "/usr/share/postgresql/$(echo "$pair" | cut -d : -f 1)" ] || missing="$missing ${pair#*:}"
done
install_missing
