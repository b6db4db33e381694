# What runs on nodes, for any application. The scripts are installed only within the library and the plugins.

# The node gateway, for memories-gateway (ingress/program.mk) and `memories-server --ingress`.
ingress_sources =
include node/acme/acme.mk
include node/ingress/ingress.mk
ingress_libs = node/libingress.a $(service_libs)
if WITH_INGRESS
noinst_LIBRARIES += node/libingress.a
endif
node_libingress_a_AR = $(AR) cr
node_libingress_a_SOURCES = $(ingress_sources)
node_libingress_a_CFLAGS = $(service_cflags)

# Scripts become strings that core and plugins carry (common/base/base.mk).
# memories_server.py is in the nodes' user data, so its version is its own, and does not follow the releases.
CLEANFILES += node/memories_server.py.c
EXTRA_DIST += node/memories_server.py

include node/postgresql/postgresql.mk
include node/archiver/archiver.mk

node_scripts = node/scripts/unit_logs.sh node/scripts/node_data.sh node/scripts/listeners.sh
node_scripts += node/scripts/way_back.sh node/scripts/grow.sh node/scripts/space.sh node/scripts/as_root.sh
node_scripts += node/scripts/outside.sh
CLEANFILES += $(node_scripts:.sh=.sh.c)
EXTRA_DIST += $(node_scripts)
CLEANFILES += node/scripts/retire.py.c
EXTRA_DIST += node/scripts/retire.py

# A status asks a node one question, of these parts.
units_parts = node/scripts/units.sh node/scripts/host_changes.sh
CLEANFILES += node/units.sh node/units.sh.c
EXTRA_DIST += $(units_parts)
node/units.sh: $(units_parts)
	$(AM_V_GEN)$(MKDIR_P) $(@D) && $(SED) '/^ *#/d; /^$$/d' $^ > $@.tmp && mv $@.tmp $@

# The plugins carry the functions of retry.sh for user data, where each byte counts; the core as a part of a script.
install_scripts = node/install_archiver.sh node/install_haproxy.sh node/install_lego.sh node/install_postgresql.sh
install_sources = node/scripts/install_archiver.sh node/scripts/install_haproxy.sh node/scripts/install_lego.sh \
	node/scripts/install_postgresql.sh
CLEANFILES += node/retry.sh node/retry.sh.c $(install_scripts) $(install_scripts:.sh=.sh.c)
EXTRA_DIST += node/scripts/retry.sh $(install_sources)
CLEANFILES += node/reliance.sh node/reliance.sh.c node/gpu.sh node/gpu.sh.c
EXTRA_DIST += node/scripts/reliance.sh node/scripts/gpu.sh
node/retry.sh node/reliance.sh node/gpu.sh: node/scripts/retry.sh node/scripts/reliance.sh node/scripts/gpu.sh
	$(AM_V_GEN)$(MKDIR_P) $(@D) && $(SED) 's/^ *//; /^#/d; /^$$/d' $(srcdir)/node/scripts/$(@F) > $@.tmp && mv $@.tmp $@
$(install_scripts): node/retry.sh $(install_sources)
	$(AM_V_GEN)cat node/retry.sh $(srcdir)/node/scripts/$(@F) > $@.tmp && mv $@.tmp $@

# The kit sends these with each step on a machine that exists.
CLEANFILES += node/guest.sh node/guest.sh.c node/guest_packages.sh node/guest_packages.sh.c
EXTRA_DIST += node/scripts/guest.sh node/scripts/guest_packages.sh
node/guest.sh node/guest_packages.sh: node/scripts/guest.sh node/scripts/guest_packages.sh
	$(AM_V_GEN)$(MKDIR_P) $(@D) && $(SED) '/^ *#/d; /^$$/d' $(srcdir)/node/scripts/$(@F) > $@.tmp && mv $@.tmp $@

# The receiver is in the nodes' user data. The updater is sent to it as one text, with the package as a zip.
updater_modules = \
	node/updater/__init__.py node/updater/accounts.py node/updater/base.py node/updater/build.py \
	node/updater/build_report.py node/updater/own_programs.py node/updater/passwords.py node/updater/recovery.py \
	node/updater/commands.py node/updater/cron.py node/updater/database.py node/updater/executables.py \
	node/updater/files.py node/updater/fill.py node/updater/gateway.py node/updater/handler.py node/updater/health.py \
	node/updater/heap.py node/updater/jobs.py node/updater/launchers.py node/updater/layout.py node/updater/manifest.py \
	node/updater/log_times.py node/updater/master.py node/updater/node.py node/updater/overlap.py node/updater/processes.py \
	node/updater/programs.py node/updater/recipes.py node/updater/release.py node/updater/relocate.py \
	node/updater/routes.py node/updater/runner.py node/updater/sandbox.py node/updater/saved_build.py \
	node/updater/settings.py node/updater/state.py node/updater/store.py node/updater/timetable.py \
	node/updater/restrictions.py node/updater/space.py node/updater/trees.py node/updater/update.py \
	node/updater/container.py node/updater/image.py node/updater/kept.py node/updater/languages.json \
	node/updater/languages.py node/updater/static_site.py node/updater/steps.py node/updater/tools.py \
	node/updater/kept_list.py node/updater/memory.py node/updater/memory_guard.py node/updater/versions.py \
	node/updater/container_config.py node/updater/container_files.py node/updater/container_network.py \
	node/updater/container_data.py node/updater/container_table.py node/updater/volumes.py \
	node/updater/entering.py node/updater/entry.py node/updater/kernel.py node/updater/port_relay.py \
	node/updater/engine.py node/updater/engine_image.py node/updater/engine_kept.py node/updater/host_image.py \
	node/updater/engine_ready.py node/updater/engine_volumes.py \
	node/updater/engine_attach.py node/updater/engine_jobs.py node/updater/layers.py node/scripts/image.sh
CLEANFILES += node/receiver.py node/receiver.py.c node/updater.py node/updater.py.c
EXTRA_DIST += node/strip.awk node/receiver/receiver.py node/pack.py node/updater_stub.py $(updater_modules)
strip_python = $(AM_V_GEN)$(MKDIR_P) $(@D) && $(AWK) -f $(srcdir)/node/strip.awk $< > $@.tmp && mv $@.tmp $@
node/receiver.py: node/receiver/receiver.py node/strip.awk
	$(strip_python)
node/updater.py: node/updater.packed
	$(AM_V_GEN)$(MKDIR_P) $(@D) && cat $< > $@.tmp && mv $@.tmp $@
# A tarball has the packed text, so that it builds without Python.
EXTRA_DIST += node/updater.packed
MAINTAINERCLEANFILES = node/updater.packed
node/updater.packed: node/pack.py node/updater_stub.py $(updater_modules) node/scripts/space.sh node/scripts/as_root.sh
	$(AM_V_GEN)$(MKDIR_P) $(@D) && $(SYSTEM_PYTHON) -I $^ > $@.tmp && mv $@.tmp $@

CLEANFILES += node/nvme_name.py node/nvme_name.py.c
EXTRA_DIST += node/scripts/nvme_name.py
node/nvme_name.py: node/scripts/nvme_name.py node/strip.awk
	$(strip_python)

CLEANFILES += node/short_stand_in.py node/short_stand_in.py.c
EXTRA_DIST += node/scripts/short_stand_in.py
node/short_stand_in.py: node/scripts/short_stand_in.py node/strip.awk
	$(strip_python)

CLEANFILES += node/memory_guard.py node/memory_guard.py.c
node/memory_guard.py: node/updater/memory_guard.py node/strip.awk
	$(strip_python)

# The relay is an argument of a login's command.
CLEANFILES += node/relay.py node/relay.py.c
EXTRA_DIST += node/scripts/relay.py
node/relay.py: node/scripts/relay.py node/strip.awk
	$(strip_python)
