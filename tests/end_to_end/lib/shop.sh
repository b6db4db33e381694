# shellcheck shell=sh disable=SC2154 # what tests/env.sh defines
# shop.sh - shop.c as a standalone behind the balancer of local, and the steps that all isolations take; sourced after
# machine.sh
. "$srcdir/tests/end_to_end/lib/load.sh"

# certify NAME: NAME.crt, and NAME.pem with its key
certify() {
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 -subj "/CN=$1" -keyout "$1.key" \
        -out "$1.crt" 2>/dev/null
    cat "$1.crt" "$1.key" >"$1.pem"
}

# prepare_shop ISOLATION
prepare_shop() {
    for program in haproxy curl openssl; do
        command -v $program >/dev/null || skip "$program is not installed"
    done
    cd "$test_dir" || exit 1
    build_shop app/shop
    certify first
    certify second
    cat first.crt second.crt >both.crt
    cat >shop.yaml <<END
topology: standalone
provider: local
name: shop
config:
  isolation: $1
  update: {watch_s: 0}
  network:
    load_balancer:
      ports: [8080, {port: 8443, to: 8080, certificate: "secret:site"}]
  workload:
    directory: ./app
    command: ["%p/shop", "%a", "8080", one]
    ports: [8080]
    health: {path: /}
END
}

# endpoint INDEX [DEPLOYMENT]
endpoint() {
    memories show "${2:-shop}" --json | python3 -c "import json, sys; print(json.load(sys.stdin)['endpoints'][$1])"
}

# deploy_shop [OPTION…]: leaves its URLs in $plain and $secure
deploy_shop() {
    expect 0 memories deploy shop.yaml --secret site=first.pem "$@"
    case $err in *warning*) fail "$err" ;; esac
    machine_names "$(id_in "$out")" >names
    plain=$(endpoint 0) secure=$(endpoint 1)
    answers one
}

answers() { equal "$(curl -sS "$plain" | cut -d ' ' -f 1)" "$1"; }

# goes_back OPTION…: an update that fails
goes_back() {
    before=$(curl -sS "$plain" | cut -d ' ' -f 1)
    memories update shop "$@" 2>update.err && fail "the update with $* has succeeded"
    err=$(cat update.err)
    contains "$err" "was rolled back to its last working configuration"
    answers "$before"
}

restart_and_renew() {
    echo "restart --service"
    begin_load "$plain"
    expect 0 memories restart shop --service workload
    nothing_lost "restart --service"

    echo "a renewed certificate restarts no program"
    begin_load "$secure" --authority both.crt --any-name
    expect 0 memories update shop --secret site=second.pem
    case $out$err in *"with the new version"*) fail "$out$err" ;; esac
    wait_until 20 shows_certificate second
    nothing_lost "certificate"
}

shows_certificate() {
    { openssl s_client -connect "${secure#https://}" </dev/null 2>/dev/null || :; } | finds "^subject=CN *= *$1"
}

keeps_address() {
    echo "the address stays"
    expect 0 memories stop shop
    expect 0 memories start shop
    equal "$(endpoint 0) $(endpoint 1)" "$plain $secure"
    answers one
    shows_certificate second || fail "the former certificate is back"
}

delete_shop() {
    expect 0 memories delete shop
    machine_is_clean names
}
