#!/bin/sh
# two_versions.sh - an update never costs the version that serves its memory, and no request fails if two versions don't fit
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/vm/site.sh"

change_site medium 250
expect 0 update
serving=$(visit)
begin_visits

echo "a new version that is too large is killed, and not the one that serves"
change_site huge 2000
expect 1 update
contains "$err" "for lack of memory"
contains "$err" "the previous version keeps serving"
equal "$(visit)" "$serving"
equal "$(on_vm "cat /proc/${serving#* }/oom_score_adj")" 0

echo "a version that fits only once is restarted"
change_site medium 100
expect 0 update
change_site large 400
expect 0 update
change_site next 400
expect 0 update
contains "$err" "two versions of it don't fit"
serves next

end_visits
equal "$failed_visits" 0
equal "$(vm_kills)" python3
