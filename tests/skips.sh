#!/bin/sh
# skips.sh - what a test in C, shell or Python leaves out is counted, and compared with a list of allowed skips
. "${srcdir:-.}/tests/assert.sh"
srcdir=$(cd "${srcdir:-.}" && pwd)
cd "$test_dir"
mkdir tests

${CC:-cc} "$C_STANDARD" -I"$srcdir" -x c -o tests/program - <<'END'
#include "tests/unit/support/skip.h"
int main(void)
{
    skip_part("no disk");
    skip_part("no disk");
    return skip_part_if(false, "never") || !skip_part_if(true, "no root");
}
END
cat >cases.py <<'END'
import unittest
class Cases(unittest.TestCase):
    def test_absent(self): self.skipTest("it can't mount")
    def test_present(self): pass
unittest.main()
END
install /dev/stdin tests/run <<END
#!/bin/sh
. "$srcdir/tests/assert.sh"
case \$1 in
*/program) tests/program ;;
*/script) skip_part no etcd; skip_rest no swarm; false ;;
*/verbose) python3 cases.py -v ;;
*/terse) python3 cases.py ;;
*/absent) skip_part no etcd; skip no Docker ;;
*/broken) skip_part no etcd; false ;;
*/complete) echo "3 passed, 0 skipped" ;;
esac
END
for name in program script verbose terse absent broken complete; do echo "plain tests/$name $test_dir"; done |
    python3 -B "$srcdir/scripts/pool.py" results

expect 0 awk -f "$srcdir/scripts/skips.awk" tests/*.log
equal "$out" "tests/absent: skipped: no Docker
tests/program: skipped in part: no disk
tests/program: skipped in part: no root
tests/script: skipped in part: no etcd
tests/script: skipped in part: no swarm
tests/terse: skipped in part: unnamed cases: call unittest.main(verbosity=2)
tests/verbose: skipped in part: it can't mount"

printf '%s\n' '# a comment' '' 'tests/program no .*' 'tests/script no etcd' 'tests/.*se .*' >allowed
expect 0 awk -f "$srcdir/scripts/skips.awk" -v allowed=allowed tests/*.log
equal "$out" "tests/absent: skipped: no Docker
tests/script: skipped in part: no swarm"

expect 0 awk -f "$srcdir/scripts/skips.awk" -v allowed="$srcdir/tests/skips.txt" tests/absent.log
equal "$out" "tests/absent: skipped: no Docker"
