# shellcheck shell=sh disable=SC2154 # test_dir: of tests/env.sh
# server.sh - a client of a deployed Memories Server; sourced after tests/env.sh
#
#     connect NAME                     takes the variables of `memories env`
#     call METHOD PATH [JSON]          prints the status; the answer is in $test_dir/answer. $token and $url, if set, go
#                                      before those of the variables
#     remember ID TEXT, recalls QUERY IDS   with the first token; IDS in the order of the alphabet
#     plainly PATH                     prints the body that plain HTTP gets without a token

command -v curl >/dev/null || skip "curl is not installed (apt-get install curl)"
command -v python3 >/dev/null || skip "python3 is not here to read JSON"
command -v haproxy >/dev/null || skip "haproxy is not installed (apt-get install haproxy)"

connect() {
    variables=$(memories env "$1" 2>/dev/null) || fail "memories env $1 failed"
    eval "$variables"
}

call() {
    printf 'Authorization: Bearer %s' "${token:-$MEMORIES_SERVER_TOKEN}" >"$test_dir/header"
    curl -sS --noproxy '*' -m 120 --cacert "$MEMORIES_CA_CERTIFICATE" -H "@$test_dir/header" -o "$test_dir/answer" \
        -w '%{http_code}' -X "$1" ${3:+--json "$3"} "${url:-$MEMORIES_SERVER_URL}$2"
}

remember() { equal "$(call PUT "/v1/memories/$1" "{\"text\": \"$2\"}")" 201; }

recalls() {
    equal "$(call POST /v1/search "{\"query\": \"$1\"}")" 200
    equal "$(python3 -c 'import json, sys
print(*sorted(note["id"] for note in json.load(sys.stdin)["memories"]))' <"$test_dir/answer")" "$2"
}

plainly() { curl -sS --noproxy '*' -m 120 "http://${MEMORIES_SERVER_URL#https://}$1"; }

# write_site NAME KEY... - site.crt, site.key, and both in site.pem. HAProxy refuses a key of rsa:512.
write_site() {
    name=$1
    shift
    openssl req -x509 -newkey "$@" -nodes -subj "/CN=$name" -days 2 -addext "subjectAltName=DNS:$name" \
        -keyout site.key -out site.crt 2>/dev/null
    cat site.crt site.key >site.pem
}
