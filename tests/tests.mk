# Each test program and script is named after what it proves; a script that can't run here skips (exit 77) with a reason.

# The file that commits, built to kill the process round a commit; in front of libcore.la, it takes the place of the
# library's own.
crash_points = core/store/database.c
crash_cppflags = $(AM_CPPFLAGS) -DMEMORIES_CRASH_POINTS

# Each test is in exactly one of three lists, in its folder's .mk; tests/lists.sh sees to that.
#   sanitized_tests  run with sanitizers, at least by --all. The place of a new test, and of all check_PROGRAMS.
#   plain_tests      can't run there, run no C of ours, or repeat thousands of times what a sanitized test does once.
#   system_tests     have dozens of processes: Docker Engines, booted machines, the vendors' clients, the walks of the clouds.
#                    They run in the plain build, and few of them at a time.
# tests/tiers.txt says how often a test runs.
sanitized_tests = $(check_PROGRAMS)
plain_tests = tests/assertions.sh tests/failed_tests.sh tests/floors.sh tests/lists.sh tests/owners.sh tests/pool.sh tests/style.sh tests/tiers.sh
plain_tests += tests/lint.sh tests/manual.sh tests/packages.sh tests/relocation.sh tests/security.sh tests/tarball.sh tests/version.sh
plain_tests += tests/portable/bare.sh tests/portable/image.sh tests/release_check.sh tests/skips.sh
EXTRA_DIST += tests/portable/installation.sh tests/portable/https.py
system_tests =

include tests/plugins/plugins.mk
include tests/abi/abi.mk
include tests/frozen/frozen.mk
include tests/unit/unit.mk
include tests/fuzz/fuzz.mk
include tests/replay/replay.mk
include tests/simulators/common/common.mk
include tests/simulators/aws/aws.mk
include tests/simulators/azure/azure.mk
include tests/simulators/bucket/bucket.mk
include tests/simulators/gcp/gcp.mk
include tests/end_to_end/end_to_end.mk
include tests/cli/cli_tests.mk
include tests/kit/kit.mk
include tests/kit/tarballs/tarballs.mk
include tests/python/python.mk
include tests/vm/vm.mk
include tests/partial.mk

if PARTIAL_BUILD
TESTS = $(partial_tests)
else
if SANITIZERS
TESTS = $(sanitized_tests)
else
TESTS = $(system_tests) $(plain_tests) $(sanitized_tests)
endif
endif
EXTRA_DIST += tests/assert.sh tests/durations.txt tests/env.sh tests/manual.py tests/network.sh tests/security.py tests/security.txt
EXTRA_DIST += tests/tiers.txt
EXTRA_DIST += $(filter %.sh,$(sanitized_tests) $(plain_tests) $(system_tests))

# Lines of LIST TEST.
check_DATA += tests/lists.txt
CLEANFILES += tests/lists.txt
tests/lists.txt: Makefile
	$(AM_V_GEN)$(MKDIR_P) tests && { printf 'sanitized %s\n' $(sanitized_tests); printf 'plain %s\n' $(plain_tests); \
	  printf 'system %s\n' $(system_tests); } >$@

TEST_EXTENSIONS = .sh
SH_LOG_COMPILER = /bin/sh
AM_TESTS_ENVIRONMENT = . tests/environment;

# Automake's summary does not count what a test that has passed left out.
EXTRA_DIST += scripts/skips.awk tests/skips.txt
check-local: check-TESTS $(partial_report)
	@skips=$$(awk -f '$(srcdir)/scripts/skips.awk' $(TEST_LOGS) </dev/null) && printf '%s' "$$skips" | \
	  awk '{ print } /: skipped in part: / { count++ } END { print "# Partial skips: " count + 0 }'

# What scripts need, and of the test programs only $(programs). The libraries in tests/unit are those of check_PROGRAMS.
for-tests: all
	$(MAKE) $(AM_MAKEFLAGS) $(filter-out tests/unit/%,$(check_LTLIBRARIES)) $(check_DATA) $(programs)
.PHONY: for-tests

# Enough to show that each part was built right; no other test programs are built. The targets stand in a variable, or
# automake would take the line for a replacement of its distcheck.
quick_tests = $(filter tests/abi/exports.sh tests/cli/dumps.sh tests/kit/dump.sh tests/unit/agent/notices/% \
	tests/unit/operations/config/test_parse tests/unit/core/engine/test_plan tests/unit/core/loader/% tests/unit/server/notes/% \
	tests/unit/plugins/topologies/test_plan tests/end_to_end/agent/courier.sh tests/end_to_end/aws/doctor.sh \
	tests/end_to_end/commands/events.sh tests/end_to_end/server/search.sh tests/end_to_end/worker/models.sh,$(TESTS))
quick_targets = check-quick distcheck
$(quick_targets): AM_MAKEFLAGS += TESTS='$(quick_tests)' check_PROGRAMS='$(filter-out %.sh,$(quick_tests))' \
	check_DATA='$(filter-out tests/lists.txt,$(check_DATA))'
check-quick: check
.PHONY: check-quick
