# The tests of a build that omits parts (docs/sdk/building.md). Each folder's .mk selects its programs. Most scripts use several
# parts, so a script runs in such a build only if it is named here. It must then skip where a tool such as python3 is missing.
partial_scripts = tests/relocation.sh tests/tarball.sh
partial_scripts += tests/abi/abidiff.sh tests/abi/exports.sh tests/abi/headers.sh tests/abi/layout.sh
partial_scripts += tests/cli/abbreviations.sh tests/cli/manuals.sh
partial_scripts += tests/kit/library.sh tests/kit/pages.sh tests/kit/place.sh tests/kit/reference.sh tests/kit/short_names.sh

if WITH_LOCAL
if WITH_STANDALONE
partial_scripts += tests/abi/future.sh
partial_scripts += tests/cli/background.sh tests/cli/streams.sh
partial_scripts += tests/kit/doctor.sh tests/kit/dump.sh tests/kit/needs.sh tests/kit/usage.sh
partial_scripts += tests/end_to_end/commands/events.sh
partial_scripts += tests/end_to_end/examples/embedding.sh tests/end_to_end/local/frozen.sh
partial_scripts += tests/end_to_end/standalone/workload_updates.sh
endif
endif

partial_tests = $(check_PROGRAMS)
if !SANITIZERS
partial_tests += $(partial_scripts)
endif

if PARTIAL_BUILD
partial_report = report-omitted
omitted_scripts = $(filter-out $(partial_tests),$(filter %.sh,$(system_tests) $(plain_tests) $(sanitized_tests)))
report-omitted: check-TESTS
	@echo "This build omits: $(strip $(OMITTED_PARTS))."
	@echo "Not run: the test programs of these parts, and $(words $(omitted_scripts)) scripts that are for a complete build."
endif

# A complete build tests partial ones.
plain_tests += tests/minimal.sh tests/switches.sh
EXTRA_DIST += tests/end_to_end/lib/first_pages.sh tests/second_build.sh scripts/minimal.sh

# The minimal build from the tarball's files, in a Debian that has nothing but its minimum: before a release, as root.
fresh-minimal: distdir
	MEMORIES_FRESH_DIR="$${MEMORIES_FRESH_DIR:-$(abs_builddir)}" MEMORIES_FRESH_COMMANDS=scripts/minimal.sh \
	  $(distdir)/scripts/fresh.sh bookworm
	rm -rf $(distdir)
.PHONY: fresh-minimal report-omitted
