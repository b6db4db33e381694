#!/bin/sh
# dropped_values.sh - an update and its plan say when the file drops a value that --set has given
. "${srcdir:-.}/tests/env.sh"
cd "$test_dir"

# write ENVIRONMENT [COMMAND]
write() {
    echo "{topology: standalone, provider: local, name: shop,
           config: {update: {watch_s: 0}, workload: {command: ${2:-[sleep, '600']}, environment: {$1}}}}" >shop.yaml
}
dropped() { echo "$out$err" | matching 'given with --set' | sed 's/.*this update \([a-z]*\) the value of \([^ ]*\).*/\1 \2/'; }
one=workload.environment.ONE two=workload.environment.TWO

write 'TWO: file'
expect 0 memories deploy shop.yaml --set $one=hush
expect 0 memories update shop --set $two=hush
equal "$(dropped)" ""
both="drops $one
replaces $two"

echo "the plan and the update name the keys, and no value"
expect 0 memories plan shop shop.yaml
equal "$(dropped)" "$both"
expect 0 memories plan shop shop.yaml --json
contains "$out" "drops the value of $one"
expect 0 memories plan shop shop.yaml --set $one=other --set $two=hush
equal "$(dropped)" ""
expect 0 memories update shop shop.yaml
equal "$(dropped)" "$both"
echo "$out$err" | lacks hush

echo "it is said once, and again after a rollback has brought the values back"
write 'TWO: edited'
expect 0 memories update shop shop.yaml
equal "$(dropped)" ""
expect 0 memories rollback shop 2
expect 0 memories plan shop shop.yaml
equal "$(dropped)" "$both"

echo "a value that the file has adopted is the file's"
write 'ONE: hush, TWO: hush'
expect 0 memories update shop shop.yaml
equal "$(dropped)" ""
write 'TWO: file'
expect 0 memories update shop shop.yaml
equal "$(dropped)" ""

echo "a change that only concerns the agent is noted too"
expect 0 memories update shop --set healing.after=10m
expect 0 memories update shop shop.yaml
equal "$(dropped)" "drops healing.after"
