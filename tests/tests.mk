# Each test program and script is named after what it proves; a script that can't run here skips (exit 77) with a reason.

# The file that commits, built to kill the process round a commit; in front of libcore.la, it takes the place of the
# library's own.
crash_points = core/store/database.c
crash_cppflags = $(AM_CPPFLAGS) -DMEMORIES_CRASH_POINTS

# Tests of headers, pages and scripts, which run no code of ours: a build with sanitizers has nothing to find there.
source_tests = tests/style.sh tests/failed_tests.sh
# Long ones whose code others run as well, and those of simulators and of programs that are no C: a build with
# sanitizers leaves them out, too.
once_tests =
# Tests begin in this order. The long ones come first, so that none of them runs alone in the end.
if !SANITIZERS
TESTS += $(once_tests)
endif

include tests/plugins/plugins.mk
include tests/abi/abi.mk
include tests/unit/unit.mk
include tests/fuzz/fuzz.mk
include tests/unit/local.mk
include tests/unit/cloud.mk
include tests/unit/aws.mk
include tests/unit/azure.mk
include tests/unit/gcp.mk
include tests/simulators/aws/common/common.mk
include tests/simulators/aws/aws.mk
include tests/simulators/azure/azure.mk
include tests/simulators/gcp/gcp.mk
include tests/end_to_end/end_to_end.mk
include tests/cli/cli_tests.mk
include tests/kit/kit.mk
include tests/python/python.mk
if !SANITIZERS
TESTS += $(source_tests)
endif
EXTRA_DIST += tests/env.sh $(source_tests) $(once_tests)

TEST_EXTENSIONS = .sh
SH_LOG_COMPILER = $(SHELL)
# The time limits of Check's tests are there to end what hangs: a busy machine must not come near them.
AM_TESTS_ENVIRONMENT = srcdir='$(srcdir)' builddir='$(builddir)'; export srcdir builddir; \
	CK_DEFAULT_TIMEOUT=$${CK_DEFAULT_TIMEOUT:-20}; export CK_DEFAULT_TIMEOUT; \
	CK_TIMEOUT_MULTIPLIER=$${CK_TIMEOUT_MULTIPLIER:-5}; export CK_TIMEOUT_MULTIPLIER; \
	CC='$(CC)' CXX='$(CXX)' NM='$(NM)' SANITIZE='$(SANITIZE)'; export CC CXX NM SANITIZE;
TESTS += $(check_PROGRAMS)

# Long tests that a build with sanitizers runs completely. run-tests.sh makes both builds, and runs these in that one only.
long_sanitized_tests = \
	tests/end_to_end/aws_capacity.sh tests/end_to_end/aws_fault.sh tests/end_to_end/aws_killed.sh \
	tests/end_to_end/aws_kit.sh tests/end_to_end/aws_recover.sh tests/end_to_end/azure_capacity.sh \
	tests/end_to_end/azure_addresses.sh \
	tests/end_to_end/azure_kit.sh tests/end_to_end/azure_life.sh tests/end_to_end/backup.sh \
	tests/end_to_end/backup_hooks.sh tests/end_to_end/certificates.sh tests/end_to_end/cloud_operators.sh \
	tests/end_to_end/gcp_capacity.sh tests/end_to_end/gcp_kit.sh tests/end_to_end/gcp_life.sh \
	tests/end_to_end/gcp_recover.sh tests/end_to_end/isolate.sh tests/end_to_end/join.sh tests/end_to_end/members.sh \
	tests/end_to_end/node_data.sh tests/end_to_end/recover.sh tests/end_to_end/rotate.sh tests/kit/check.sh \
	tests/unit/test_consensus_revision$(EXEEXT) tests/unit/test_crash$(EXEEXT) tests/unit/test_engine$(EXEEXT) \
	tests/unit/test_local_namespaces$(EXEEXT) tests/unit/test_memories_server$(EXEEXT)

check-beside-sanitizers:
	@tests=; for test in $(TESTS); do \
	  case ' $(long_sanitized_tests) ' in *" $$test "*) ;; *) tests="$$tests $$test" ;; esac; \
	done; $(MAKE) $(AM_MAKEFLAGS) check TESTS="$$tests"
.PHONY: check-beside-sanitizers
