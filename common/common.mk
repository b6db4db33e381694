# What lies below all other parts.
include common/base/base.mk
include common/product/product.mk
include common/service/service.mk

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
