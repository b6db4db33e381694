#!/bin/sh
# acceptance_coverage.sh - acceptance.py has every call, configuration key and result field that the deployment guide uses
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/python/env.sh"
find_guide

compare() { python3 "$srcdir/tests/python/acceptance_coverage.py" "$guide" "$1"; }
compare "$srcdir/tests/python/acceptance.py"

echo "gaps are reported, also for a field that other results have too"
sed 's/growth\["status"\]/None/; s/stop_deployment/other/; s/"swap"/"other"/' \
    "$srcdir/tests/python/acceptance.py" >"$test_dir/incomplete.py"
expect 1 compare "$test_dir/incomplete.py"
contains "$err" "field SwarmedDeployment.scale[status]"
contains "$err" "call DeploymentManager.stop_deployment"
contains "$err" "key StandaloneDeployment config.hardware.memory.swap"
