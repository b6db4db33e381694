# For authors of plugins: the program `memories-plugin`. It is linked with the objects of the library, as it looks where
# its public functions don't: what a file says, what a call did.
bin_PROGRAMS += sdk/memories-plugin
sdk_memories_plugin_SOURCES = \
	cli/terminal/option_table.c cli/terminal/option_table.h \
	cli/terminal/screen.c cli/terminal/screen.h \
	cli/terminal/table.c cli/terminal/table.h \
	sdk/check/ask.c \
	sdk/check/case_process.c \
	sdk/check/cases.c \
	sdk/check/cases/accounts.c \
	sdk/check/cases/choices.c \
	sdk/check/cases/common.c \
	sdk/check/cases/discovery.c \
	sdk/check/cases/failures.c \
	sdk/check/cases/file.c \
	sdk/check/cases/health.c \
	sdk/check/cases/leaks.c \
	sdk/check/cases/lowering.c \
	sdk/check/cases/nodes.c sdk/check/cases/nodes.h \
	sdk/check/cases/objects.c \
	sdk/check/cases/packages.c \
	sdk/check/cases/place.c \
	sdk/check/cases/ports.c \
	sdk/check/cases/specimen.c \
	sdk/check/cases/telemetry.c \
	sdk/check/cases/topology.c \
	sdk/check/cases/world.c \
	sdk/check/check.h \
	sdk/check/driver/changes.c \
	sdk/check/driver/creation.c \
	sdk/check/driver/driver.h \
	sdk/check/driver/errors.c \
	sdk/check/driver/fleet.c \
	sdk/check/driver/functions.c \
	sdk/check/driver/login.c \
	sdk/check/driver/removal.c \
	sdk/check/driver/setting.c \
	sdk/check/driver/traffic.c \
	sdk/check/leftovers.c \
	sdk/check/live/changes.c \
	sdk/check/live/data.c \
	sdk/check/live/deployment.c \
	sdk/check/live/faults.c \
	sdk/check/live/live.h \
	sdk/check/live/status.c \
	sdk/check/model.c \
	sdk/check/outcome.c \
	sdk/check/rehearsal.c sdk/check/rehearsal.h \
	sdk/check/rehearsal_addresses.c \
	sdk/check/rehearsal_batch.c \
	sdk/check/rehearsal_discover.c \
	sdk/check/rehearsal_levels.c \
	sdk/check/repeats.c \
	sdk/check/rules.h \
	sdk/check/run.c \
	sdk/check/sample.c \
	sdk/check/scene.c sdk/check/scene.h \
	sdk/check/slots.c \
	sdk/check/subject.c sdk/check/run.h \
	sdk/check/tracebacks.c \
	sdk/check/watch/canned.c sdk/check/watch/canned.h \
	sdk/check/watch/guard.c sdk/check/watch/guard.h \
	sdk/check/watch/lend.c \
	sdk/check/watch/libc.c \
	sdk/check/watch/needles.c \
	sdk/check/watch/probe.c sdk/check/watch/probe.h \
	sdk/check/watch/probe_host.c sdk/check/watch/probe_host.h \
	sdk/check/watch/purity.c \
	sdk/check/watch/watch.c sdk/check/watch/watch.h \
	sdk/tool/call.c sdk/tool/call.h \
	sdk/tool/call_batch.c \
	sdk/tool/call_driver.c \
	sdk/tool/call_request.c \
	sdk/tool/check.c \
	sdk/tool/child.c sdk/tool/child.h \
	sdk/tool/commands.c \
	sdk/tool/doctor.c \
	sdk/tool/dump.c \
	sdk/tool/elf.c sdk/tool/elf.h \
	sdk/tool/main.c \
	sdk/tool/new.c \
	sdk/tool/output.c \
	sdk/tool/tool.h
nodist_sdk_memories_plugin_SOURCES = sdk/check/cases/node_probe.json.c sdk/check/cases/specimens.json.c
EXTRA_DIST += sdk/check/cases/node_probe.json sdk/check/cases/specimens.json
CLEANFILES += sdk/check/cases/node_probe.json.c sdk/check/cases/specimens.json.c
sdk_memories_plugin_CFLAGS = $(AM_CFLAGS) $(JSON_C_CFLAGS)
sdk_memories_plugin_LDADD = common/product/libcommit.la $(library_libs)
EXTRA_sdk_memories_plugin_DEPENDENCIES = $(builtin_plugins)
# Plugins that it loads shall get its clocks and pauses (purity.c and libc.c in sdk/check/watch). The linker also exports, unasked,
# each visible function that the C library defines too.
sdk_memories_plugin_LDFLAGS = $(AM_LDFLAGS) -Wl,--export-dynamic-symbol=clock_gettime \
	-Wl,--export-dynamic-symbol=gettimeofday -Wl,--export-dynamic-symbol=time $(builtin_ldflags)

# What `memories-plugin new` writes projects from: installed as it lies here, below sdk/ too.
kitdir = $(pkgdatadir)
nobase_dist_kit_DATA = \
	sdk/templates/common/configure.ac \
	sdk/templates/common/debian/changelog \
	sdk/templates/common/debian/control \
	sdk/templates/common/debian/copyright \
	sdk/templates/common/debian/rules \
	sdk/templates/common/debian/source/format \
	sdk/templates/common/dot-gitignore \
	sdk/templates/common/plain.mk \
	sdk/templates/provider/tests/check.sh \
	sdk/templates/topology/tests/check.sh \
	sdk/templates/common/tests/plan.sh \
	sdk/templates/driver/Makefile.am \
	sdk/templates/driver/README.md \
	sdk/templates/driver/memories-provider-NAME.7 \
	sdk/templates/driver/provider.c \
	sdk/templates/hoster/example.yaml \
	sdk/templates/hoster/simulator.py \
	sdk/templates/hoster/tests/check.sh \
	sdk/templates/hoster/tests/plan.sh \
	sdk/templates/provider/Makefile.am \
	sdk/templates/provider/README.md \
	sdk/templates/provider/cloud.c \
	sdk/templates/provider/cloud.h \
	sdk/templates/provider/example.yaml \
	sdk/templates/provider/memories-provider-NAME.7 \
	sdk/templates/provider/provider.c \
	sdk/templates/python-driver/Makefile \
	sdk/templates/python-driver/README.md \
	sdk/templates/python-driver/provider-NAME.exec \
	sdk/templates/python/README.md \
	sdk/templates/python/topology-NAME.exec \
	sdk/templates/store/example.yaml \
	sdk/templates/store/topology-NAME.json \
	sdk/templates/store/topology-NAME.server.py \
	sdk/templates/topology/Makefile.am \
	sdk/templates/topology/README.md \
	sdk/templates/topology/memories-topology-NAME.7 \
	sdk/templates/topology/topology.c

include sdk/host/host.mk

# The package for Python: as it lies here, without an __init__.py of the directory above it.
python_packagedir = $(pythonpackagesdir)/memories/deployments
dist_python_package_DATA = \
	sdk/python/memories/deployments/__init__.py \
	sdk/python/memories/deployments/_background.py \
	sdk/python/memories/deployments/_call.py \
	sdk/python/memories/deployments/_config.py \
	sdk/python/memories/deployments/_flags.py \
	sdk/python/memories/deployments/_library.py \
	sdk/python/memories/deployments/_options.py \
	sdk/python/memories/deployments/_progress.py \
	sdk/python/memories/deployments/_words.py \
	sdk/python/memories/deployments/consensus.py \
	sdk/python/memories/deployments/deployment.py \
	sdk/python/memories/deployments/errors.py \
	sdk/python/memories/deployments/caretaker.py \
	sdk/python/memories/deployments/manager.py \
	sdk/python/memories/deployments/py.typed \
	sdk/python/memories/deployments/postgres.py \
	sdk/python/memories/deployments/standalone.py \
	sdk/python/memories/deployments/swarmed.py
EXTRA_DIST += sdk/python/README.md sdk/python/generate_options.py sdk/python/pyproject.toml

# A link leads the package to the library of its own installation, where the system would not find that.
python_library_link = $(DESTDIR)$(python_packagedir)/$(library_soname)
install-data-local: install-python-link
uninstall-local: uninstall-python-link
install-python-link:
	$(MKDIR_P) '$(DESTDIR)$(python_packagedir)'
	test -z '$(python_to_libdir)' || ln -sf '$(python_to_libdir)/$(library_soname)' '$(python_library_link)'
uninstall-python-link:
	rm -f '$(python_library_link)'
.PHONY: install-python-link uninstall-python-link

# For plugins built with autoconf.
aclocaldir = $(datadir)/aclocal
dist_aclocal_DATA = sdk/m4/memories.m4

dist_man_MANS += docs/man/memories-plugin.1 docs/man/memories-host.3 docs/man/memories-provider.3 \
	docs/man/memories-topology.3
