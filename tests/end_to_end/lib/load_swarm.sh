# shellcheck shell=sh disable=SC2154 # what tests/env.sh and `memories env` define
# load_swarm.sh - shop.c in a swarm behind a load balancer; sourced after swarm.sh and load.sh

# build_shop_image: as shop.tar in the test's directory, which becomes the present one
build_shop_image() {
    cd "$test_dir" || exit 1
    build_shop "$test_dir/shop"
    sh "$srcdir/server/image.sh" shop "$test_dir/shop.tar" shop:1 >/dev/null
}

# shop_service NAME VERSION REPLICAS PORT: an entry of `services`
shop_service() {
    echo "{name: $1, image: shop, image_archive: $test_dir/shop.tar, command: [/shop, 0.0.0.0, '8080', $2],
           replicas: $3, ports: [{published: $4, target: 8080}]}"
}

# deploy_swarm FILE [OPTION…]: sets $id, and $address to the balancer's
deploy_swarm() {
    expect 0 memories deploy "$@" --name swarm --json
    id=$(pick 'd["deployment_id"]' "$out") address=$(pick 'd["load_balancer_address"]' "$out")
    echo "deployed $id at $address"
}

# ask URL [CURL_OPTION…]
ask() { curl -sS --noproxy '*' --max-time 100 "$@"; }

# serves VERSION URL
serves() { equal "$(ask "$2" | cut -d ' ' -f 1)" "$1"; }

# under_load WHAT URL COMMAND…: no request may fail while it runs. It may be another one of these.
under_load() (
    what=$1 url=$2
    shift 2
    test_dir=$(mktemp -d "$test_dir/load.XXXXXX")
    begin_load "$url" ${site_authority:+--authority "$site_authority" --any-name}
    "$@"
    nothing_lost "swarm, $what"
)

# fails_with TEXT COMMAND…
fails_with() {
    text=$1
    shift
    expect 1 "$@"
    contains "$err" "$text"
}

# ---- With server.sh and load_notes.sh ----

# deploy_shop_and_server: on two nodes, the shop with one task
deploy_shop_and_server() {
    echo "{topology: swarmed, provider: local,
           config: {swarm: {manager_nodes: 1, worker_nodes: 1}, update: {watch_s: 0}, network: {load_balancer: true},
                    server: {replicas: 2}, services: [$(shop_service shop v1 1 80)]}}" >swarm.yaml
    deploy_swarm swarm.yaml
    connect swarm
    equal "$MEMORIES_SERVER_URL" "https://$address:8000"
}

# nothing_lost_by WHAT COMMAND…: of either
nothing_lost_by() {
    work=$1
    shift
    begin_notes
    under_load "$work, shop" "http://$address/" expect 0 "$@"
    nothing_lost "swarm, $work, server"
    each_note_is_there_once
}
