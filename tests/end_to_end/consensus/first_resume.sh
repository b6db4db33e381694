#!/bin/sh
# first_resume.sh - a new cluster that another command than `deploy` finishes is not taken for one that has lost its data
. "${srcdir:-.}/tests/env.sh"
command -v etcd >/dev/null || skip "etcd is not installed (apt-get install etcd-server)"
cd "$test_dir" || exit 1
echo '{topology: consensus, provider: local, config: {isolation: process, consensus: {min_nodes: 1}}}' >new.yaml

for command in resume start; do
    expect 1 memories deploy new.yaml --name new --keep-on-failure --fault consensus:converge:1:failed
    expect 0 memories $command new
    told=$err
    expect 0 memories status new
    case $told$out in *"new, empty cluster"* | *"is new and empty"*) fail "a false alarm after $command: $told$out" ;; esac
    expect 0 memories delete new
done

expect 4 memories update new.yaml
contains "$err" "memories update ID new.yaml"
