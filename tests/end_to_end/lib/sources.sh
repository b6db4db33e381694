# shellcheck shell=sh disable=SC2154 # test_dir, srcdir, err: of tests/env.sh
# sources.sh - a deployed server's sources and models; sourced after lib/server.sh, in a network without a way out
#
#     start_outside ADDRESS      a model's endpoint, at an address that the nodes reach: $endpoint, with its key in key
#     write_map OWNER            parcels.geojson
#     owner_is OWNER             of the parcel at one point
#     finds_by_vector QUERY ID   waits until a search finds this note first, and not by its words

[ "${MEMORIES_HAVE_GDAL:-yes}" = yes ] || skip "memories was built without GDAL (apt-get install libgdal-dev)"

# serve_outside PROGRAM ARGUMENT... - until the test ends; $served is the address that it prints
serve_outside() {
    program=$1
    shift
    setpriv --pdeathsig TERM python3 "$srcdir/tests/end_to_end/worker/$program" "$@" >"$test_dir/$program.url" &
    wait_until 120 test -s "$test_dir/$program.url"
    served=$(cat "$test_dir/$program.url")
}

start_outside() {
    printf %s 'sk-100%c-secret' >"$test_dir/key"
    serve_outside endpoint.py "$(cat "$test_dir/key")" "$1"
    # shellcheck disable=SC2034 # for the test
    endpoint=$served
}

write_map() { sed "s/North farm/$1/" "$srcdir/examples/fields/parcels.geojson" >"$test_dir/parcels.geojson"; }

answer_has() { python3 -c "import json, sys; answer = json.load(sys.stdin); print($1)" <"$test_dir/answer"; }

owner_is() {
    equal "$(call GET '/v1/sources/parcels/items?bbox=15.1,48.66')" 200
    equal "$(answer_has '*(each["properties"]["owner"] for each in answer["features"])')" "$1"
}

is_first_by_vector() {
    [ "$(call POST /v1/search "{\"query\": \"$1\"}")" = 200 ] &&
        [ "$(answer_has '*(each["id"] for each in answer["memories"][:1] if each["found_by"] == ["vector"])')" = "$2" ]
}
finds_by_vector() { wait_until 120 is_first_by_vector "$1" "$2"; }
