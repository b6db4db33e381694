# shellcheck shell=bash disable=SC2154 # frozen_mode, frozen_defaults: of replay.py
# prelude.sh - the functions that scenarios call; replay.py sources it. Recordings depend on what they print.

set -o pipefail
umask 022
export LC_ALL=C.UTF-8 no_proxy='*' PGCONNECT_TIMEOUT=20

# ---- For steps ----

# eventually COMMAND… - repeats the command until it succeeds, and prints the output of the last attempt
eventually() {
    local deadline=$((SECONDS + 24 * ${CK_TIMEOUT_MULTIPLIER:-5})) output
    until output=$("$@"); do
        [ $SECONDS -lt $deadline ] || { printf '%s\n' "$output"; return 1; }
        sleep 0.5
    done
    printf '%s\n' "$output"
}

# healthy ID [OPTION…] - `memories status`, once all members have answered it in time
healthy() { eventually memories status --exit-code "$@"; }

# names - turns lines into the fields of an object, for a list that may grow
names() { jq -Rn '[inputs | {(.): true}] | add'; }

# with_env ID LINE - runs a shell line with the variables of `memories env`
with_env() (
    local variables
    variables=$(memories env "$1") && eval "$variables" && eval "$2"
)

# request PATH [CURL_OPTION…] - a request to the Memories Server that the environment names
request() {
    curl -sS --max-time 120 --cacert "$MEMORIES_CA_CERTIFICATE" -H "Authorization: Bearer $MEMORIES_SERVER_TOKEN" \
        "$MEMORIES_SERVER_URL$1" "${@:2}"
}

# api PATH [CURL_OPTION…] - the same, printed as {status, body}
api() { request "$@" -w '\n%{http_code}' | jq -s '{status: .[-1], body: .[-2]}'; }

# rpc METHOD PARAMETERS
rpc() { request /mcp --json "{\"jsonrpc\": \"2.0\", \"id\": 1, \"method\": \"$1\", \"params\": $2}"; }

# tool NAME ARGUMENTS - prints an MCP tool's answer, or only that it is an error
tool() {
    rpc tools/call "{\"name\": \"$1\", \"arguments\": $2}" |
        jq '.result | if .isError then {isError} else .content[0].text | fromjson end'
}

# ---- The upgrade ----

build_variables=(MEMORIES_PLUGIN_PATH MEMORIES_{LIBEXEC,IMAGE,EXAMPLE}_DIR MEMORIES_{SERVER,GATEWAY,WORKER}_PROGRAM
    MEMORIES_LIBRARY LD_LIBRARY_PATH PYTHONPATH)
build_environment=$(declare -p PATH "${build_variables[@]}" | sed 's/^declare -x/export/')

# use_release PREFIX
use_release() {
    [ -x "$1/bin/memories" ] || { echo "$1 has no release: run tests/frozen/build-releases" >&2; return 1; }
    unset "${build_variables[@]}"
    PYTHONPATH=$(find "$1" -path '*/memories/deployments')
    export PATH=$1/bin:$PATH MEMORIES_LIBRARY=$1/lib/libmemories-core.so.0 PYTHONPATH=${PYTHONPATH%/*/*}
}

# running - prints a line for each thing that a restart would replace. This one has the supervisors of `local` and their
# children, without arguments: those change when a receiver loads a new updater in place.
# A scenario on another provider defines its own.
running() {
    local supervisors
    supervisors=$(pgrep -d , -f "memories-node .*$MEMORIES_STATE_DIR/") && ps -o pid=,comm= -p "$supervisors" --ppid "$supervisors"
}

check_defaults() {
    local id found
    for id; do
        found=$(memories show "$id" --json | jq -r .defaults)
        [ "$found" = "$frozen_defaults" ] || echo "$id has the defaults $found, not $frozen_defaults"
    done
}

# check_no_restart COMMAND ID - only what outlives a `status` counts, so that a passing helper process does not
check_no_restart() {
    local before
    before=$(running | sort)
    healthy "$2" >/dev/null || echo "$2 is not healthy before $1"
    before=$(running | sort | comm -12 - <(echo "$before"))
    [ -n "$before" ] || echo "nothing runs before $1"

    memories "$1" "$2" >/dev/null || echo "$1 $2 failed"
    running | sort | comm -13 - <(echo "$before") | sed "s/^/$1 $2 has restarted: /"
}

# upgrade ID… - this build takes over from the release that has made these deployments. Each line printed is a failure.
upgrade() {
    local id
    [ "$frozen_mode" != new ] || return 0
    eval "$build_environment"
    unset MEMORIES_DEFAULTS
    check_defaults "$@"

    for id; do
        [ "$frozen_mode" != updated ] || memories update "$id" >/dev/null || echo "update $id failed"
        check_no_restart heal "$id"
        check_no_restart start "$id"
    done
    check_defaults "$@"
}

# The next run needs an empty state directory: a release may be unable to read this one.
clean_up() {
    local ids id
    eval "$build_environment"
    ids=$(memories list --json | jq -r 'reverse[].id') || return
    for id in $ids; do memories delete "$id" --allow-data-loss || return; done
    rm -rf "$MEMORIES_STATE_DIR"
}
