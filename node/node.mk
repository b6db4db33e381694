# What runs on nodes, for any application. It is installed only within the library, the plugins and memories-server.

# The gateway of a node, which `memories-server --ingress` runs.
ingress_sources =
include node/acme/acme.mk
include node/ingress/ingress.mk
ingress_libs = node/libingress.a $(service_libs)
noinst_LIBRARIES += node/libingress.a
node_libingress_a_AR = $(AR) cr
node_libingress_a_SOURCES = $(ingress_sources)
node_libingress_a_CFLAGS = $(service_cflags)

# A script becomes a string that core and plugins carry: memories_server.py -> script_memories_server[]
# That script is in the nodes' user data, so its version is its own, and does not follow the releases.
CLEANFILES += node/postgresql.py.c node/memories_server.py.c
EXTRA_DIST += node/postgresql.py node/memories_server.py
.py.py.c:
	$(AM_V_GEN)$(MKDIR_P) $(@D) && $(SED) -e 's/\\/\\\\/g' -e 's/"/\\"/g' -e 's/^/"/' -e 's/$$/\\n"/' \
	  -e '1i extern const char script_$(*F)[]; const char script_$(*F)[] =' -e '$$a ;' $< > $@.tmp && mv $@.tmp $@

# So does a shell script, which the core carries: node/scripts/node_data.sh -> script_node_data[]
node_scripts = node/scripts/units.sh node/scripts/unit_logs.sh node/scripts/node_data.sh node/scripts/listeners.sh
node_scripts += node/scripts/way_back.sh
CLEANFILES += $(node_scripts:.sh=.sh.c)
EXTRA_DIST += $(node_scripts)
.sh.sh.c:
	$(AM_V_GEN)$(MKDIR_P) $(@D) && $(SED) -e 's/\\/\\\\/g' -e 's/"/\\"/g' -e 's/^/"/' -e 's/$$/\\n"/' \
	  -e '1i extern const char script_$(*F)[]; const char script_$(*F)[] =' -e '$$a ;' $< > $@.tmp && mv $@.tmp $@

# The plugins carry the functions of retry.sh for user data, where each byte counts; the core as a part of a script.
install_scripts = node/install_haproxy.sh node/install_lego.sh
CLEANFILES += node/retry.sh node/retry.sh.c $(install_scripts) $(install_scripts:.sh=.sh.c)
EXTRA_DIST += node/scripts/retry.sh node/scripts/install_haproxy.sh node/scripts/install_lego.sh
node/retry.sh: node/scripts/retry.sh
	$(AM_V_GEN)$(MKDIR_P) $(@D) && $(SED) 's/^ *//; /^#/d; /^$$/d' $(srcdir)/node/scripts/retry.sh > $@.tmp && mv $@.tmp $@
$(install_scripts): node/retry.sh node/scripts/install_haproxy.sh node/scripts/install_lego.sh
	$(AM_V_GEN)cat node/retry.sh $(srcdir)/node/scripts/$(@F) > $@.tmp && mv $@.tmp $@

# The kit sends these with each step on a machine that exists.
CLEANFILES += node/guest.sh node/guest.sh.c node/guest_packages.sh node/guest_packages.sh.c
EXTRA_DIST += node/scripts/guest.sh node/scripts/guest_packages.sh
node/guest.sh node/guest_packages.sh: node/scripts/guest.sh node/scripts/guest_packages.sh
	$(AM_V_GEN)$(MKDIR_P) $(@D) && $(SED) '/^ *#/d; /^$$/d' $(srcdir)/node/scripts/$(@F) > $@.tmp && mv $@.tmp $@

# Modules become one script, and so script_receiver[] and script_updater[]. Each comes after those that it imports.
receiver_modules = node/receiver/launcher.py node/receiver/server.py
updater_modules = node/updater/keeper.py node/updater/runner.py node/updater/cron.py \
	node/updater/node.py node/updater/store.py node/updater/accounts.py node/updater/plan.py \
	node/updater/database.py \
	node/updater/files.py node/updater/processes.py node/updater/gateway.py node/updater/slots.py \
	node/updater/recipes.py node/updater/sandbox.py node/updater/saved_build.py node/updater/build.py \
	node/updater/trees.py node/updater/release.py node/updater/jobs.py node/updater/update.py \
	node/updater/requests.py
CLEANFILES += node/receiver.py node/receiver.py.c node/updater.py node/updater.py.c
EXTRA_DIST += node/join.awk node/receiver/__init__.py $(receiver_modules) node/updater/__init__.py $(updater_modules)
join_modules = $(AM_V_GEN)$(MKDIR_P) $(@D) && join() { (cd $(srcdir) && $(AWK) -f node/join.awk "$$@") > $@.tmp && mv $@.tmp $@; } && join
node/receiver.py: node/join.awk $(receiver_modules)
	$(join_modules) $(receiver_modules)
node/updater.py: node/join.awk $(updater_modules)
	$(join_modules) $(updater_modules)
