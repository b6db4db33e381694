#!/bin/sh
# hungry_commands.sh - a migration, build or job that takes all memory is killed, the error says so, and the site keeps serving
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/vm/site.sh"

hungry='python3 shop.py hungry'
change_site large 300
configure "jobs: {report: {command: $hungry, at: '0 0 29 2 *'}}"
expect 0 update
serving=$(visit)
begin_visits

echo "a migration"
echo "$hungry" >app/migrate.sh
expect 1 update
contains "$err" "the release command"
contains "$err" "for lack of memory"
echo true >app/migrate.sh

echo "a build"
echo "$hungry" >app/build.sh
expect 1 update
contains "$err" "the build"
contains "$err" "for lack of memory"

echo "a job, and a command"
expect 137 memories run shop --job report
contains "$(memories status shop)" "for lack of memory"
expect 137 memories run shop -- python3 shop.py hungry
contains "$err" "for lack of memory"

end_visits
equal "$failed_visits" 0
equal "$(visit)" "$serving"
equal "$(vm_kills)" "python3 python3 python3 python3"
