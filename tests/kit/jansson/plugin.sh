# plugin.sh - builds and tries the topology in this folder with the kit that pkg-config finds; sourced
# shellcheck shell=sh disable=SC2154 # $srcdir, $test_dir and $out come from the test

jansson_plugin=$test_dir/jansson/topology-jansson.so

has_jansson() { pkg-config --atleast-version 2.14 jansson; }

# build_jansson_plugin PACKAGE… - in the order of the link
build_jansson_plugin() {
    [ -d "$test_dir/jansson" ] || mkdir -m 700 "$test_dir/jansson"
    # shellcheck disable=SC2046 # words on purpose
    ${CC:-cc} -std=c17 -Wall -Wextra -Werror -fPIC -fvisibility=hidden -shared -Wl,-z,defs "$srcdir"/tests/kit/jansson/*.c \
        $(pkg-config --cflags --libs "$@") -o "$jansson_plugin"
    chmod go-w "$jansson_plugin"
}

# jansson_plans VARIABLES EXPECTED
jansson_plans() {
    echo "{topology: jansson, provider: local, config: {variables: $1}}" >"$test_dir/jansson/config.yaml"
    expect 0 env MEMORIES_PLUGIN_PATH="$test_dir/jansson:${MEMORIES_PLUGIN_PATH:-$plugindir}" \
        memories plan "$test_dir/jansson/config.yaml" --spec --json
    contains "$(printf %s "$out" | tr -d ' \n')" "\"environment\":$2"
}

# To Jansson 1.0 is not 1; to the kit it is.
try_jansson_plugin() {
    build_jansson_plugin memories-kit jansson
    jansson_plans '{WORKERS: 1}' '{"WORKERS":"1","JANSSON":"same","KIT":"same"}'
    jansson_plans '{WORKERS: 1.0}' '{"WORKERS":"1.0","JANSSON":"changed","KIT":"same"}'
    jansson_plans '{PORT: 80, DEBUG: true}' '{"WORKERS":"1","PORT":"80","DEBUG":"true","JANSSON":"changed","KIT":"changed"}'
}
