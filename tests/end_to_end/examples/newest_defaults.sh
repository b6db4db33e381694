#!/bin/sh
# newest_defaults.sh - the examples, the guide, init and import all begin a configuration with the newest defaults
. "${srcdir:-.}/tests/env.sh"

newest=$(sed -n 's/^#define DEFAULTS_NEWEST //p' "$srcdir/operations/config/rules.h")
[ -n "$newest" ] || fail "DEFAULTS_NEWEST was not found"

check() {
    first_keys=$(sed -n '/^config:/{n; s/ *#.*//; p;}' "$1" | sort -u)
    [ "$first_keys" = "  defaults: $newest" ] || fail "$1: config must begin with defaults: $newest"
}

for file in "$srcdir"/examples/*.yaml "$srcdir"/examples/*/*.yaml; do check "$file"; done
for page in "$srcdir/README.md" "$srcdir"/docs/guide/*.md; do
    lacks '^topology:' "$page" || check "$page"
done

mkdir "$test_dir/shop"
cd "$test_dir/shop"
echo 'web: sleep infinity' >Procfile
expect 0 memories init
check memories.yaml

echo 'services: {web: {image: "nginx:1"}}' >compose.yaml
memories import compose.yaml >imported.yaml
check imported.yaml
