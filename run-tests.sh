#!/bin/sh
# run-tests.sh - installs what is missing, lints, builds memories, and runs one of four tiers of tests (tests/tiers.txt)
#
#     (nothing)           for each commit: unit tests, and the lives of some deployments; in the build of quickstart.sh
#                         if that is there, or else in one without optimization
#     --ci                a test for each promise of README.md, and the main cases of the rest; in two builds: the
#                         optimized one of quickstart.sh, and one with AddressSanitizer and UBSan
#     --all               every test but those of --vm, in these builds
#     --all --part N/M    the Nth of M parts of them; the first has the linters
#     --vm [--part N/M]   as root: the tests on a virtual machine with 1 GB, one at a time, in a build without optimization
#     --vm --release      the selection of them that a release has to pass
#     --record            runs nothing: writes what the tests of the last run have taken to tests/durations.txt
#
# Each test runs once, in the build that build_for chooses by its list (tests/tests.mk). What failed is run once more, alone.
# What passes then counts as passed and is named as unsteady, also in build/unsteady.txt. --all names each skip that
# tests/skips.txt does not allow as unlisted. Both fail a release (scripts/release-check.sh).
#
# --ci and --all need GCC 16 for the sanitizers; they also use CMake 4.4 and Node.js 26.
# For Debian 12 (the quick tier also for 13), as root (everything) or as a user with sudo (what needs root is skipped, and says so).
. "$(dirname "$0")/scripts/common.sh"
lint_packages='clang-format shellcheck shfmt flake8 mypy'
# docker.io brings the engine of the swarmed topology; its tests run daemons of their own.
quick_packages='g++ python3 curl docker.io etcd-client iptables uidmap openssl jq python3-yaml e2fsprogs'
ci_packages='clang meson abigail-tools doxygen libjansson-dev xz-utils systemd-container debootstrap golang-go wrk postgresql redis-server gdal-bin
    python3-owslib python3-gdal python3-numpy rclone python3-pip python3-wheel zsh fish pebble python3-django python3-gunicorn
    python3-psycopg2 python3-venv patroni python3-etcd nginx podman crun slirp4netns docker-registry pgbackrest restic patchelf'
all_packages='python3-azure python3-botocore awscli qemu-user-static chromium chromium-driver chromium-headless-shell libnss3-tools
    debhelper cloud-guest-utils fdisk xfsprogs postgresql-postgis postgresql-postgis-scripts python3-psycopg python3-sqlalchemy
    python3-asyncpg ruby-activerecord ruby-pg default-jdk-headless libpostgresql-jdbc-java zstd'
vm_packages='qemu-system-x86 qemu-system-arm qemu-user-static qemu-utils debootstrap openssh-client pebble'

results=$build/results.txt # as scripts/pool.py writes it
record_durations() {
    [ -f "$results" ] && [ -f "$build/lists.txt" ] || fail "$build has no results: run a tier first"
    exec /usr/bin/python3 -B "$root/scripts/durations.py" "$root/tests/durations.txt" "$results" <"$build/lists.txt"
}

usage() { fail "usage: ./run-tests.sh [--ci | --all [--part N/M] | --vm [--part N/M | --release] | --record]"; }
part=1/1 budget_minutes= wanted_trait=
case $#:$* in
0: | 1:--quick) tier=quick budget_minutes=8 ;;
1:--ci) tier=ci budget_minutes=40 ;;
1:--all) tier=all ;;
3:'--all --part '*) tier=all part=$3 ;;
1:--vm) tier=vm ;;
2:'--vm --release') tier=vm wanted_trait=release budget_minutes=60 ;;
3:'--vm --part '*) tier=vm part=$3 ;;
1:--record) record_durations ;;
*) usage ;;
esac
echo "$part" | grep -Eqx '[1-9][0-9]{0,2}/[1-9][0-9]{0,2}' && [ "${part%/*}" -le "${part#*/}" ] || usage

# The data that tests take from others, if they lie beside the checkout. The quick tier never sees them, nor does it within --ci:
# so it passes there only if it passes for a newcomer.
export MEMORIES_SHARED_DIR="${MEMORIES_SHARED_DIR:-$(dirname "$root")/shared}"
[ ! -d "$MEMORIES_SHARED_DIR/specs/json-schema" ] ||
    export JSON_SCHEMA_TEST_SUITE="${JSON_SCHEMA_TEST_SUITE:-$MEMORIES_SHARED_DIR/specs/json-schema}"
export MEMORIES_MACHINE_ROOT="${MEMORIES_MACHINE_ROOT:-$build/machine-root}"
export MEMORIES_CLOUD_ROOT="${MEMORIES_CLOUD_ROOT:-$build/cloud-root}"
export MEMORIES_RELEASES_DIR="${MEMORIES_RELEASES_DIR:-$build/releases}"
case $tier in all | vm) export MEMORIES_TEST_LIMIT_S="${MEMORIES_TEST_LIMIT_S:-1800}" ;; esac
[ $tier != vm ] || export MEMORIES_VM_DIR="${MEMORIES_VM_DIR:-$build/vm}"

has_one_build() { [ $tier = quick ] || [ $tier = vm ]; }

has_one_build || has_gcc_16 || fail "--$tier needs GCC 16: plugins can't be linked with Clang's sanitizers"

plain=$build/tree sanitized=$build/asan
if has_one_build; then
    grep -qs '^CHECK_LIBS = .' "$plain/Makefile" || plain=$build/quick
    [ ! "$root/configure.ac" -nt "$plain/Makefile" ] || plain=$build/quick # that of an earlier release
    [ $tier != vm ] || plain=$build/vm-tree # it has the programs for arm64 too
    sanitized=$plain
fi
# The plain build is optimized as a user's is, which some warnings need. Without optimization a build takes half the time, and no
# access is removed before a sanitizer sees it. Line numbers are all that tests need of debugging information.
with_plain_options() { "$@" --enable-werror CFLAGS='-O2 -g1' ${cross_root:+"--with-cross-server=$cross_root"}; }
cross_root=

# progress TEXT - says it with the time so far; the processor time is that of the programs that have ended
progress() {
    ticks=$(sed 's/.*) //' /proc/$$/stat | awk '{ print $14 + $15 }')
    say "$1 after $(($(date +%s) - began)) s (processor time: $((ticks / $(getconf CLK_TCK))) s)"
}

# logged NAME COMMAND… - its output goes to $build/NAME.log, and its end is shown if it fails
logged() {
    log=$build/$1.log
    shift
    "$@" >"$log" 2>&1 || { tail -n 40 "$log"; fail "$1 failed; all of it: $log"; }
}

# ---- What the tests need ----

install_all() {
    packages="$build_packages $run_packages $lint_packages $quick_packages"
    has_one_build || packages="$packages $ci_packages"
    [ $tier != vm ] || packages="$packages $vm_packages"
    [ $tier != all ] || packages="$packages $all_packages"
    case $tier in all | vm) [ -z "$cross_packages" ] || packages="$packages $cross_packages" cross_root=$build/cross-root ;; esac
    # shellcheck disable=SC2086 # a list of words on purpose
    install_packages $packages
    [ -z "$cross_root" ] || [ -f "$cross_root/usr/sbin/haproxy" ] || rm -rf "$cross_root" # of an older release
    [ -z "$cross_root" ] || [ -d "$cross_root" ] || logged cross-root "$root/scripts/cross-root.sh" "$cross_root"
}

# beside NAME COMMAND… - runs it in the background, in a process group of its own, with its output in $build/NAME.log
beside() {
    log=$build/$1.log
    shift
    setsid "$@" >"$log" 2>&1 &
    groups="$groups -$!"
}

# It runs beside apt, which leaves a processor idle. Only root can boot machines; swarm/booted.sh wants needrestart,
# lib/hosts.sh sudo and nftables, and lib/django_site.sh Django.
begin_machine_root() {
    ! has_one_build && [ "$(id -u)" -eq 0 ] || return 0
    install_packages debootstrap
    # shellcheck disable=SC2046 # a list of words
    beside machine-root "$root/plugins/providers/local/machine/memories-machine-root" --package needrestart \
        --package sudo --package nftables --package postgresql --package patroni --package python3-etcd \
        --package pgbackrest --package restic \
        --package python3-venv --package python3-django --package python3-gunicorn --package python3-whitenoise \
        --package podman --package uidmap --package slirp4netns --package iproute2 \
        $([ $tier != all ] || printf -- '--package %s ' nginx redis-server)
    rooting=$!
    beside cloud-root "$root/scripts/cloud-root.sh" "$MEMORIES_CLOUD_ROOT"
    cloud_rooting=$!
}

# Downloads and configure leave processors idle.
begin_side_work() {
    case $tier:$part in
    quick:*) beside lint "$root/scripts/lint.sh" --changed && linting=$! ;;
    ci:* | all:1/*) beside lint "$root/scripts/lint.sh" && linting=$! ;;
    esac
    case $tier in
    ci) beside clients "$root/scripts/install-clients.sh" "$build/clients" && fetching=$! ;;
    all) beside clients "$root/scripts/install-clients.sh" --all "$build/clients" && fetching=$! ;;
    vm) beside machine-root "$root/scripts/vm-image.sh" "$MEMORIES_VM_DIR/image" && rooting=$! ;;
    esac
    if [ $tier = vm ]; then
        beside cloud-root "$root/scripts/cloud-root.sh" --vm "$MEMORIES_VM_DIR/image-cloud" && cloud_rooting=$!
    fi
    if [ $tier = vm ] && [ -z "$wanted_trait" ]; then
        beside arm64-image "$root/scripts/vm-image.sh" "$MEMORIES_VM_DIR/image-arm64" arm64 && imaging=$!
    fi
}

# await_side_work NAME PID MESSAGE - does nothing without a PID
await_side_work() {
    [ -n "$2" ] || return 0
    wait "$2" || { tail -n 40 "$build/$1.log"; fail "$3"; }
}

finish_side_work() {
    lint_failed=
    [ -z "$linting" ] || { wait "$linting" || lint_failed=yes; cat "$build/lint.log"; }
    await_side_work clients "$fetching" "can't install the clients"
    [ -z "$fetching" ] || cat "$build/clients.log"
    [ $tier != all ] || PATH=$PATH:$build/clients/bin
    await_side_work machine-root "$rooting" "no root file system for machines"
    await_side_work cloud-root "$cloud_rooting" "no Debian 13 for the machines of clouds"
    await_side_work arm64-image "$imaging" "no image for arm64"
    groups=
}

configure_builds() {
    copy_sources
    if has_one_build; then
        [ "$plain" = "$build/tree" ] ||
            configure_in "$plain" --enable-werror --prefix="$plain/install" CFLAGS=-O0 ${cross_root:+"--with-cross-server=$cross_root"}
    else
        with_plain_options configure_in "$plain" --prefix="$build/install"
        configure_in "$sanitized" --enable-werror --enable-sanitizers=trap --prefix="$sanitized/install" CFLAGS='-O0 -g1'
    fi
}

# build_for TIER LIST TEST - sanitizers double the cost of a script that starts many short commands, and do worse to a long unit
# test. So --ci keeps them for the quick tier, each subject's life, and the programs that read requests.
build_for() {
    case $tier:$1:$2:$3 in
    ci:ci:*:tests/unit/*) echo "$plain" ;;
    *:sanitized:*/life.sh | *:sanitized:*/server/* | *:sanitized:*/worker/* | *:sanitized:*/balancer/*) echo "$sanitized" ;;
    ci:ci:*.sh | *:plain:* | *:system:*) echo "$plain" ;;
    *) echo "$sanitized" ;;
    esac
}

# choose_tests - writes lines of TIER TRAITS TEST BUILD, the longest first: those to run, and those left out. The traits, for
# scripts/pool.py, begin with the list.
choose_tests() {
    make -s -C "$plain" tests/lists.txt >/dev/null
    grep -q '^CHECK_LIBS = .' "$plain/Makefile" || fail "$plain was configured without Check, and has no unit tests: remove it"
    { cat "$plain/tests/lists.txt" && printf 'plain tests/installcheck-%s\n' package kit guide moved; } >"$build/lists.txt"
    /usr/bin/python3 -B "$root/scripts/tiers.py" "$root/tests/tiers.txt" "$root/tests/durations.txt" "$part" \
        <"$build/lists.txt" >"$build/tiers.txt"
    : >"$build/chosen.txt"
    : >"$build/left-out.txt"
    while read -r its_tier traits name; do
        case $tier:$its_tier in vm:vm) file=chosen ;; vm:* | *:vm) file=left-out ;; all:* | ci:ci | *:quick) file=chosen ;; *) file=left-out ;; esac
        case $traits in *"$wanted_trait"*) ;; *) file=left-out ;; esac
        [ $tier = all ] || [ "$its_tier" != quick ] || traits=$traits,newcomer
        echo "$its_tier $traits $name $(build_for "$its_tier" "${traits%%,*}" "$name")" >>"$build/$file.txt"
    done <"$build/tiers.txt"
}

# programs_in DIRECTORY - prints the test programs that are to run in this build
programs_in() {
    while read -r _ _ name directory; do
        case $name in *.sh | tests/installcheck*) ;; *) [ "$directory" != "$1" ] || printf '%s ' "$name" ;; esac
    done <"$build/chosen.txt"
}

# with_make_options COMMAND… - with them, make shows warnings and errors only
with_make_options() { "$@" -s -j "$jobs" V=1 LIBTOOLFLAGS=--silent; }

# Even in the build of quickstart.sh, the tests themselves need no optimizing.
build_plain() {
    with_make_options make -C "$plain"
    with_make_options make -C "$plain" CFLAGS=-O0 for-tests programs="$(programs_in "$plain")"
}

# The README's first command installs the plain build, which `make installcheck` needs.
try_quickstart() (
    MEMORIES_STATE_DIR=$(mktemp -d)
    export MEMORIES_STATE_DIR
    trap '"$build/install/bin/memories" --quiet delete quickstart >/dev/null && rm -r "$MEMORIES_STATE_DIR" || exit 1' EXIT
    trap 'exit 130' INT TERM
    with_plain_options logged quickstart "$root/quickstart.sh"
    grep -q '"text":"Hail; a third' "$build/quickstart.log" || fail "quickstart.sh has not found its note: $build/quickstart.log"
)

# Both builds at once, since one leaves processors idle while it links and installs.
build_all() {
    find "$plain/tests" "$sanitized/tests" -name '*.trs' -delete
    if has_one_build; then
        build_plain
    else
        # gold links the hundreds of test programs in a third of the time. Its plugins show more symbols than they should.
        quick_linker=$(! command -v ld.gold >/dev/null || echo LDFLAGS=-fuse-ld=gold)
        with_make_options beside asan make -C "$sanitized" ${quick_linker:+"$quick_linker"} for-tests programs="$(programs_in "$sanitized")"
        sanitizing=$!
        build_plain
        wait "$sanitizing" || { tail -n 40 "$build/asan.log"; fail "the build with sanitizers failed; all of it: $build/asan.log"; }
        try_quickstart # only now: it copies the sources again, which a compiler must not be reading
    fi
    # Simulators start by the hundred, and Python may have been told not to keep what it compiles.
    /usr/bin/python3 -m compileall -q "$build/source/tests"
}

# The frozen tests of the tier `all` take over deployments from earlier releases.
build_releases() {
    grep -q '^all [^ ]* tests/frozen/' "$build/chosen.txt" || return 0
    "$root/tests/frozen/build-releases"
}

# ---- Running them ----

pool() { /usr/bin/python3 "$root/scripts/pool.py" "$@"; }

# AddressSanitizer records the stack of each malloc and free. Two frames cost less, and it finds the same errors; the second try
# has its default, and so whole stacks.
run_chosen() {
    alone=
    [ $tier != vm ] || alone=--alone
    cut -d ' ' -f 2- "$build/chosen.txt" | ASAN_OPTIONS="malloc_context_size=2${ASAN_OPTIONS:+:$ASAN_OPTIONS}" pool $alone "$results"
}

# ended PATTERN FILE - prints the tests, each with its traits and build, whose result in this file matches
ended() { grep -E "^($1) " "$2" | cut -d ' ' -f 4-; }

# try_again - runs each test that failed alone, unless so many failed that it is no matter of chance
try_again() {
    [ "$failed" -le 8 ] || return 0
    say "Once more, alone"
    for name in $(ended 'FAIL|ERROR' "$results" | cut -d ' ' -f 2); do
        line=$(grep -F " $name " "$build/chosen.txt")
        echo "${line#* }" | pool --alone "$build/again.txt"
        grep -q '^PASS ' "$build/again.txt" || continue
        unsteady="$unsteady $name" passed=$((passed + 1)) failed=$((failed - 1))
    done
}

# json_c_tests - prints the unit tests of the quick tier to repeat with another json-c. --ci takes those of the code that parses,
# validates and prints documents. --all leaves out only the index, the search and the server's store, which merely link json-c.
json_c_tests() {
    folders=
    [ $tier = all ] || folders='(common|core/(base|validator)|plugins/common|operations/(blueprint|bootstrap|config|preview|record))/'
    awk -v wanted="^tests/unit/$folders" '$1 == "quick" && $3 ~ wanted && $3 !~ /server\/(index|search|store)/ { print $3 }' \
        "$build/chosen.txt"
}

# This counts as one test.
run_with_debian13_json_c() {
    code=0
    # shellcheck disable=SC2046 # a list of words on purpose
    ASAN_OPTIONS="malloc_context_size=2${ASAN_OPTIONS:+:$ASAN_OPTIONS}" "$root/scripts/debian13-json-c.sh" "$build/json-c" \
        "$sanitized" $(json_c_tests) >"$build/json-c.log" 2>&1 || code=$?
    cat "$build/json-c.log"
    [ $code != 77 ] || json_c_result='SKIP scripts/debian13-json-c.sh (exit status: 77)'
    unsteady="$unsteady $(awk '$1 == "unsteady:" { print $2 }' "$build/json-c.log")"
    case $code in 0) passed=$((passed + 1)) ;; 77) skipped=$((skipped + 1)) ;; *) failed=$((failed + 1)) ;; esac
}

# ---- Telling of them ----

show_failures() {
    "$root/scripts/failed_tests.sh" "$@" "$plain"
    [ "$sanitized" = "$plain" ] || "$root/scripts/failed_tests.sh" "$@" "$sanitized"
}

# list_step_skips LOG [OPTION…] <RESULT - for a step whose log does not end with the line of a test's result
list_step_skips() {
    log=$1
    shift
    cat "$log" - | awk -f "$root/scripts/skips.awk" "$@"
}

# list_skips [OPTION…] - what the tests have skipped, with these options of skips.awk; and what the other steps have
list_skips() {
    while read -r _ _ name directory; do echo "$directory/${name%.sh}.log"; done <"$build/chosen.txt" |
        xargs -d '\n' awk -f "$root/scripts/skips.awk" "$@"
    [ -z "$linting" ] || echo 'PASS scripts/lint.sh (exit status: 0)' | list_step_skips "$build/lint.log" "$@"
    [ -z "$json_c_result" ] || echo "$json_c_result" | list_step_skips "$build/json-c.log" "$@"
}

show_skips() {
    list_skips >"$build/skips.txt"
    cat "$build/skips.txt"
    [ $tier = all ] || return 0

    list_skips -v allowed="$root/tests/skips.txt" >"$build/unlisted.txt"
    sed 's/^/unlisted: /' "$build/unlisted.txt"
}

# The file outlasts the run, so that a test which fails again and again stands out.
record_unsteady() {
    for name in $unsteady; do
        echo "$(date -u +%FT%TZ) $(cat "$build/source/.commit") $name" >>"$build/unsteady.txt"
        echo "unsteady: $name failed (see above), and passed when it was run again alone." \
            "Its entries in $build/unsteady.txt: $(grep -c " $name\$" "$build/unsteady.txt")"
    done
}

show_costliest() {
    echo "The costliest tests; all are in $results"
    printf '%9s %9s\n' wall processor
    for column in 2 3; do sort -k "$column,${column}nr" "$results" | sed -n 1,10p; done | sort -u | sort -k 3,3nr |
        awk '{ printf "%7.0f s %7.0f s  %s\n", $2, $3, $5 }'
}

show_left_out() {
    [ $tier != vm ] || return 0
    [ $tier != quick ] || echo "Left out: the sanitizers, and linting what was not changed lately."
    for later in ci all vm; do
        count=$(grep -c "^$later " "$build/left-out.txt") || continue
        echo "Left out, and run by ./run-tests.sh --$later: $count tests. By folder; their names are in $build/left-out.txt"
        sed -n "s,^$later [^ ]* tests/\(end_to_end/\)\?\([^/ ]*\).*,\2,p" "$build/left-out.txt" | sort | uniq -c |
            awk '{ print $2 ($1 > 1 ? "(" $1 ")" : "") }' | paste -s -d ' ' | fold -s -w 116 | sed 's/^/    /'
    done
}

# A slow or busy machine is no fault of the change that is tested, so this fails nothing.
show_budget() {
    [ -n "$budget_minutes" ] || return 0
    minutes=$((($(date +%s) - began + 59) / 60))
    if [ $minutes -le "$budget_minutes" ]; then
        echo "It took $minutes of its $budget_minutes minutes, including the installation of packages."
    else
        echo "OVER BUDGET: it took $minutes minutes, and has $budget_minutes on two idle cores." \
            "If this machine has those, move costly tests (above) to a later tier in tests/tiers.txt."
    fi
}

mkdir -p "$build"
began=$(date +%s)
groups= linting= fetching= rooting= cloud_rooting= imaging=
# shellcheck disable=SC2086 # a list of words on purpose
trap '[ -z "$groups" ] || kill -TERM $groups 2>/dev/null || :' EXIT
trap 'exit 130' INT TERM
begin_machine_root
install_all
progress "The packages are installed"

say "Linting, configuring and building"
begin_side_work
configure_builds
choose_tests
build_all
build_releases
finish_side_work
progress "All is linted and built"

run_chosen
show_failures
progress "Tested"
show_costliest

passed=$(ended PASS "$results" | wc -l)
failed=$(ended 'FAIL|ERROR' "$results" | wc -l)
skipped=$(ended SKIP "$results" | wc -l)
unsteady= json_c_result=
show_failures --brief >"$build/first.log"
[ "$failed" -eq 0 ] || try_again
has_one_build || run_with_debian13_json_c

say "Result"
show_skips
# Once more, in short: whoever sees only the end of this sees why.
cat "$build/first.log"
if [ -n "$lint_failed" ]; then
    echo "scripts/lint.sh found something: $build/lint.log"
    failed=$((failed + 1))
elif [ -n "$linting" ]; then
    passed=$((passed + 1))
fi
record_unsteady
show_left_out
show_budget
partial=$(grep -c '^[^ ]*: skipped in part: ' "$build/skips.txt") || :
echo "$passed passed, $failed failed, $skipped skipped; partial skips: $partial, unsteady: $(echo "$unsteady" | wc -w)"
[ "$failed" -eq 0 ]
