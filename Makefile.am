# One makefile, in pieces: each folder's part is its own NAME.mk, included here.
# A part that configure can omit has only its targets inside `if WITH_PART`. Its variables stay outside, or a tarball from
# such a build would lack the files in EXTRA_DIST and dist_man_MANS.
ACLOCAL_AMFLAGS = -I m4

plugin_cppflags = -I$(srcdir)/include -I$(builddir)/include
AM_CPPFLAGS = -I$(srcdir) $(plugin_cppflags)
AM_CFLAGS = $(C_STANDARD) -fvisibility=hidden $(WARNINGS) $(C_WARNINGS) $(SANITIZE)
# Unless its distribution has changed the default, GNU ld writes an RPATH, which outranks LD_LIBRARY_PATH. The tests would
# then run an installed library instead of this build's.
AM_LDFLAGS = -Wl,--enable-new-dtags $(SANITIZE) $(SANITIZE_LDFLAGS)

# Two short cuts for a quicker build. The compiler notes which headers an object needs: automake's way first has
# configure write a file for each. And libtool does not compile, unless it is asked for static libraries too.
%.o %.lo: private override CPPFLAGS += -MMD -MP -MT $@ -MF $@.d
find_dependencies = find agent bench cli common core node operations plugins sdk server tests -name '*o.d' 2>/dev/null
-include $(shell $(find_dependencies))
mostlyclean-local:
	$(find_dependencies) -delete || :
if ONLY_SHARED
%.lo: private LIBTOOL = $(LIBTOOL_SHELL) $(srcdir)/scripts/compile-pic.sh
endif

bin_PROGRAMS =
pkglibexec_PROGRAMS =
lib_LTLIBRARIES =
plugin_LTLIBRARIES =
noinst_LIBRARIES =
noinst_LTLIBRARIES =
noinst_PROGRAMS =
check_PROGRAMS =
EXTRA_PROGRAMS =
check_LTLIBRARIES =
check_DATA =
image_SCRIPTS =
image_DATA =
EXTRA_DIST = README.md LICENSE scripts/compile-pic.sh scripts/release-check.sh
CLEANFILES =
BUILT_SOURCES =
dist_man_MANS =
pkgconfig_DATA =
# What `make check` tests share.
unit_cflags = $(AM_CFLAGS) $(CHECK_CFLAGS) $(JSON_C_CFLAGS)
unit_libs = $(library_libs) $(CHECK_LIBS)

include common/common.mk
include node/node.mk
include core/core.mk
include operations/operations.mk
include core/library.mk
include plugins/plugins.mk
include server/server.mk
include server/worker/worker.mk
include node/ingress/program.mk
include cli/cli.mk
include agent/agent.mk
include sdk/driver/driver.mk
include sdk/kit/kit.mk
include sdk/sdk.mk
include tests/tests.mk
include docs/docs.mk
include examples/examples.mk
bench_scripts =
include bench/bench.mk
include debian/debian.mk

pkginclude_HEADERS = include/memories/actions.h include/memories/care.h include/memories/environments.h include/memories/logs.h include/memories/memories.h include/memories/plugin.h \
	include/memories/backups.h include/memories/init.h include/memories/run.h include/memories/state.h
pkginclude_HEADERS += include/memories/kit.h
nodist_pkginclude_HEADERS = include/memories/version.h

# Libtool's .la files have no use in an installed tree; a plugin's would even be dangerous (docs/sdk/plugins.md).
# To automake, plugins are data: "exec" is not in their directory's name.
installed_plugins = $(notdir $(plugin_LTLIBRARIES))
install-exec-hook:
	rm -f '$(DESTDIR)$(libdir)/libmemories-core.la'
	for file in $(former_library_files); do ln -sf $(library_file) '$(DESTDIR)$(libdir)'/$$file || exit 1; done
install-data-hook:
	for file in $(installed_plugins); do rm -f '$(DESTDIR)$(plugindir)'/$$file; done

# Without its .la files libtool removes nothing. Directories go if they are empty and ours, which their name tells.
own_directories = '$(pkgincludedir)' '$(pkglibexecdir)' '$(pkglibdir)' '$(pkgdatadir)' '$(docdir)' '$(pythonpackagesdir)/memories'
uninstall-hook:
	for file in $(installed_plugins:.la=.so); do rm -f '$(DESTDIR)$(plugindir)'/$$file; done
	for file in libmemories-core.so $(library_soname) $(library_file) $(former_library_files); do \
	  rm -f '$(DESTDIR)$(libdir)'/$$file; \
	done
	rm -rf '$(DESTDIR)$(python_packagedir)/__pycache__'
	for directory in $(own_directories); do \
	  case $${directory##*/} in memories*) ;; *) continue ;; esac; \
	  test ! -d '$(DESTDIR)'"$$directory" || find '$(DESTDIR)'"$$directory" -type d -empty -delete || exit 1; \
	done

# automake puts the names of all files of the tarball into one command, which Linux limits to 128 KiB. So dist-hook copies
# the sources, from a list in a file. The target stands in a variable, or automake would take the line for a replacement.
copy_of_distfiles = distdir-am
$(copy_of_distfiles): private DIST_SOURCES =
dist-sources:
	$(file >$(distdir)/$@,$(sort $(DIST_SOURCES)))
	xargs -a '$(distdir)/$@' env -C '$(srcdir)' cp -pf --parents -t '$(abspath $(distdir))'
	rm '$(distdir)/$@'
.PHONY: dist-sources

# ---- Other ways to run the tests ----

# A build of its own with AddressSanitizer and UBSan, in asan/.
check-asan:
	$(MKDIR_P) asan
	cd asan && { test -f Makefile || '$(abs_srcdir)/configure' -q --enable-sanitizers --enable-werror CFLAGS='-O0 -g'; }
	$(MAKE) -C asan
	$(MAKE) -C asan check

# Which lines and functions the tests reach, in a build of its own; TESTS=… takes only these. A test that fails still counts.
coverage:
	@command -v gcovr >/dev/null || { echo "gcovr is not installed (apt-get install gcovr)" >&2; exit 1; }
	$(MKDIR_P) coverage/html
	cd coverage && { test -f Makefile || '$(abs_srcdir)/configure' -q CFLAGS='-O0 -g1 --coverage -fprofile-update=atomic'; }
	$(MAKE) -C coverage
	find coverage -name '*.gcda' -delete -o -name '*conftest.gcno' -delete
	-$(MAKE) -C coverage check
	cd coverage && gcovr --root '$(abs_srcdir)' --exclude '.*/(tests|bench|examples)/[^.]*\.[ch]$$' --gcov-ignore-parse-errors \
	  --sort-uncovered --txt missed.txt --html-details html/index.html --print-summary .
	@echo "The lines that no test reaches: coverage/missed.txt, and coverage/html/index.html"

# The test programs under valgrind.
check-valgrind: $(check_PROGRAMS)
	$(MAKE) check TESTS='$(filter-out %.sh,$(TESTS))' LOG_COMPILER="'$(abs_srcdir)/scripts/valgrind.sh'"
EXTRA_DIST += scripts/valgrind.sh tests/valgrind-forks.txt

# What threads share unguarded, shown by helgrind, which sees inside json-c too.
thread_tests = $(addprefix tests/unit/,operations/context/test_threads operations/context/test_contexts \
	core/engine/test_engine core/http/test_http core/loader/test_loader core/store/test_store)
helgrind_command = $(LIBTOOL) --mode=execute valgrind --quiet --tool=helgrind --history-level=approx \
	--error-exitcode=99 --suppressions='$(abs_srcdir)/tests/helgrind.supp'
check-threads: $(check_PROGRAMS)
	$(MAKE) check TESTS='$(thread_tests)' LOG_COMPILER="$(helgrind_command)" MEMORIES_UNDER_VALGRIND=1 \
	  CK_TIMEOUT_MULTIPLIER=30

# The installed package, from outside: pkg-config, the C example, the guide's consensus example on this machine; then the
# author's kit; then a second installation, which is moved and uninstalled.
installcheck_parts = installcheck-package installcheck-kit installcheck-guide installcheck-moved
installcheck-local: $(installcheck_parts)
.PHONY: $(installcheck_parts)
installcheck-package:
	srcdir='$(abs_srcdir)' bindir='$(DESTDIR)$(bindir)' pkgconfigdir='$(DESTDIR)$(pkgconfigdir)' \
	  docdir='$(DESTDIR)$(docdir)' imagedir='$(DESTDIR)$(imagedir)' pkglibexecdir='$(DESTDIR)$(pkglibexecdir)' CC='$(CC)' \
	  pythonpackagesdir='$(DESTDIR)$(pythonpackagesdir)' $(SHELL) '$(srcdir)/tests/installed.sh'
installcheck-kit:
	srcdir='$(abs_srcdir)' bindir='$(DESTDIR)$(bindir)' pkgconfigdir='$(DESTDIR)$(pkgconfigdir)' \
	  aclocaldir='$(DESTDIR)$(aclocaldir)' CC='$(CC)' C_STANDARD='$(C_STANDARD)' $(SHELL) '$(srcdir)/tests/installed_kit.sh'
installcheck-guide:
	srcdir='$(abs_srcdir)' bindir='$(DESTDIR)$(bindir)' pkgconfigdir='$(DESTDIR)$(pkgconfigdir)' \
	  docdir='$(DESTDIR)$(docdir)' $(SHELL) '$(srcdir)/tests/installed_guide.sh'
installcheck-moved:
	srcdir='$(abs_srcdir)' prefix='$(prefix)' bindir='$(bindir)' libdir='$(libdir)' pkgconfigdir='$(pkgconfigdir)' \
	  pkglibexecdir='$(pkglibexecdir)' pythonpackagesdir='$(pythonpackagesdir)' python_to_libdir='$(python_to_libdir)' \
	  CC='$(CC)' MAKE='$(MAKE_COMMAND)' $(SHELL) '$(srcdir)/tests/installed_moved.sh'

# A measurement that can't be made here, for want of a program, says so and ends with 77.
bench: all $(bench_needs)
	@for script in $(bench_scripts); do \
	  echo "== $$script"; srcdir='$(abs_srcdir)' builddir='$(abs_builddir)' $(SHELL) "$(srcdir)/$$script" || \
	    [ $$? -eq 77 ] || exit 1; \
	done

# Both scripts of README in Debian systems that have nothing but their minimum: before a release, as root.
fresh:
	$(srcdir)/scripts/fresh.sh
	$(srcdir)/scripts/fresh.sh --user

.PHONY: check-asan check-valgrind check-threads coverage bench fresh
EXTRA_DIST += tests/installed_kit.sh tests/installed.sh tests/valgrind.supp tests/helgrind.supp .clang-format .editorconfig
EXTRA_DIST += tests/installed_guide.sh tests/installed_moved.sh tests/relocation.c .ci/run .gitignore
EXTRA_DIST += .github/workflows/release.yml .github/workflows/tests.yml
