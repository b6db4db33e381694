# What core and plugins share: headers alone, but for the next.
noinst_HEADERS = common/architecture.h common/cleanup.h common/condition.h common/encoding.h common/fnv.h common/gateway.h \
	common/hex.h common/json.h common/memory_file.h common/names.h common/path.h common/spawn.h common/specifiers.h \
	common/state.h common/utf8.h common/wrap.h common/write.h

# The only code that knows the configured directories. Each program, library and plugin that asks for them has a copy.
noinst_LTLIBRARIES += common/libinstallation.la
common_libinstallation_la_SOURCES = common/installation.c common/installation.h
common_libinstallation_la_CPPFLAGS = $(AM_CPPFLAGS) -DPREFIX='"$(prefix)"' -DBINDIR='"$(bindir)"' -DLIBDIR='"$(libdir)"' \
	-DPKGLIBEXECDIR='"$(pkglibexecdir)"' -DPLUGINDIR='"$(plugindir)"' -DIMAGEDIR='"$(imagedir)"' \
	-DTEMPLATEDIR='"$(kitdir)/sdk/templates"'
$(common_libinstallation_la_OBJECTS): config.status

# A script becomes a string that core and plugins carry: memories_server.py -> script_memories_server[]
CLEANFILES += common/memories_server.py.c
EXTRA_DIST += common/memories_server.py
.py.py.c:
	$(AM_V_GEN)$(MKDIR_P) $(@D) && $(SED) -e 's/@VERSION@/$(VERSION)/g' -e 's/\\/\\\\/g' -e 's/"/\\"/g' -e 's/^/"/' -e 's/$$/\\n"/' \
	  -e '1i extern const char script_$(*F)[]; const char script_$(*F)[] =' -e '$$a ;' $< > $@.tmp && mv $@.tmp $@

# Modules become one script, and so script_receiver[] and script_updater[]. Each comes after those that it imports.
receiver_modules = common/receiver/launcher.py common/receiver/server.py
updater_modules = common/updater/node.py common/updater/store.py common/updater/accounts.py common/updater/plan.py \
	common/updater/files.py common/updater/processes.py common/updater/gateway.py common/updater/update.py \
	common/updater/requests.py
CLEANFILES += common/receiver.py common/receiver.py.c common/updater.py common/updater.py.c
EXTRA_DIST += common/join.awk common/receiver/__init__.py $(receiver_modules) common/updater/__init__.py $(updater_modules)
join_modules = $(AM_V_GEN)$(MKDIR_P) $(@D) && join() { (cd $(srcdir) && $(AWK) -f common/join.awk "$$@") > $@.tmp && mv $@.tmp $@; } && join
common/receiver.py: common/join.awk $(receiver_modules)
	$(join_modules) $(receiver_modules)
common/updater.py: common/join.awk $(updater_modules)
	$(join_modules) $(updater_modules)
