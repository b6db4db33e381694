#!/bin/sh
# valgrind.sh PROGRAM - runs a test program under valgrind, in its build directory; `make check-valgrind` calls it
#
# Valgrind translates the code again in each process that Check forks, which takes longer than most cases do. So all cases of a
# program share one process, unless tests/valgrind-forks.txt names the program.
set -eu
tests=$(dirname "$0")/../tests
. tests/environment
export MEMORIES_UNDER_VALGRIND=1 CK_TIMEOUT_MULTIPLIER=30 CK_FORK=no
if grep -qxF "${1#./}" "$tests/valgrind-forks.txt"; then CK_FORK=yes; fi

# --px-default: server/store/mapping.c resumes a read after SIGBUS. By default, valgrind keeps only the registers for stack traces
# current at a memory access, so the read would resume with stale values in the others.
# timeout: Check limits the time of a case only if it forks.
exec timeout --foreground 3600 ./libtool --mode=execute valgrind --quiet --error-exitcode=99 --vgdb=no --read-inline-info=no \
    --px-default=allregs-at-mem-access --leak-check=full --show-leak-kinds=definite --errors-for-leak-kinds=definite \
    --suppressions="$tests/valgrind.supp" "$@"
