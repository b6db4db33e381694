#!/bin/sh
# languages.sh - the examples in C++ and Go compile as they stand, deploy a standalone here, and remove it again
. "${srcdir:-.}/tests/env.sh"
PKG_CONFIG_PATH=$builddir/core
MEMORIES_PROVIDER=local
export PKG_CONFIG_PATH MEMORIES_PROVIDER

# try PROGRAM: deploys, and says so when the file is not there
try() {
    expect 0 "$1" "$srcdir/examples/standalone.yaml"
    contains "$out" ' is running
endpoint http://'
    contains "$out" ' is deleted'
    expect 1 "$1" nothing.yaml
    contains "$err" "can't open nothing.yaml"
    expect 1 "$1"
    contains "$err" 'usage: deploy FILE'
    expect 0 memories list --json
    equal "$out" '[]'
}

if echo '#include <print>' | ${CXX:-c++} -std=c++23 -x c++ -E - >/dev/null 2>&1; then
    # shellcheck disable=SC2046,SC2086 # words on purpose
    ${CXX:-c++} ${SANITIZE:-} -std=c++23 -Wall -Wextra -Wpedantic -Wold-style-cast -Wconversion -Werror \
        "$srcdir/examples/deploy.cpp" $(pkg-config --cflags --libs memories-core) -o "$test_dir/deploy-cpp"
    try "$test_dir/deploy-cpp"
else
    skip_part "the C++ compiler lacks the library of C++23: install GCC 16"
fi

command -v go >/dev/null || skip "Go: go is not installed (apt-get install golang-go)"
# Nothing is fetched, and nothing kept.
GOCACHE=$test_dir/go-cache GOPROXY=off GOTOOLCHAIN=local CC=${CC:-cc} go build -o "$test_dir/deploy-go" "$srcdir/examples/deploy.go"
try "$test_dir/deploy-go"
