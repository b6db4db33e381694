# The library for authors of plugins, memories-kit(3). The plugins of this tree link its objects as libkit.la.
kitincludedir = $(pkgincludedir)/kit
kitinclude_HEADERS =
kitinclude_HEADERS += include/memories/kit/answer.h
kitinclude_HEADERS += include/memories/kit/balancer.h
kitinclude_HEADERS += include/memories/kit/base64.h
kitinclude_HEADERS += include/memories/kit/block.h
kitinclude_HEADERS += include/memories/kit/buffer.h
kitinclude_HEADERS += include/memories/kit/call.h
kitinclude_HEADERS += include/memories/kit/cleanup.h
kitinclude_HEADERS += include/memories/kit/doctor.h
kitinclude_HEADERS += include/memories/kit/driver.h
kitinclude_HEADERS += include/memories/kit/etcd.h
kitinclude_HEADERS += include/memories/kit/http.h
kitinclude_HEADERS += include/memories/kit/json.h
kitinclude_HEADERS += include/memories/kit/machine.h
kitinclude_HEADERS += include/memories/kit/names.h
kitinclude_HEADERS += include/memories/kit/quote.h
kitinclude_HEADERS += include/memories/kit/run.h
kitinclude_HEADERS += include/memories/kit/spec.h
kitinclude_HEADERS += include/memories/kit/ssh.h
kitinclude_HEADERS += include/memories/kit/team.h
kitinclude_HEADERS += include/memories/kit/text.h

kit_sources =
kit_sources += %D%/answer.c
kit_sources += %D%/balancer.h
kit_sources += %D%/balancer_files.c
kit_sources += %D%/balancer_maintenance.c %D%/balancer_node.c
kit_sources += %D%/balancer_plan.c
kit_sources += %D%/balancer_status.c
kit_sources += %D%/block.c
kit_sources += %D%/block.h
kit_sources += %D%/doctor.c
kit_sources += %D%/doctor.h
kit_sources += %D%/etcd/alarms.c
kit_sources += %D%/etcd/cluster.h
kit_sources += %D%/etcd/etcd.c
kit_sources += %D%/etcd/grpc.c
kit_sources += %D%/etcd/grpc.h
kit_sources += %D%/etcd/guard.c
kit_sources += %D%/etcd/guard.h
kit_sources += %D%/etcd/join.c
kit_sources += %D%/etcd/members.c
kit_sources += %D%/etcd/peers.c
kit_sources += %D%/etcd/plan.c
kit_sources += %D%/etcd/protobuf.c
kit_sources += %D%/etcd/release.c
kit_sources += %D%/etcd/requests.c
kit_sources += %D%/http.c
kit_sources += %D%/http.h
kit_sources += %D%/machine/accounts.c
kit_sources += %D%/machine/accounts.h
kit_sources += %D%/machine/boot.c
kit_sources += %D%/machine/changes.c
kit_sources += %D%/machine/cloud_config.c
kit_sources += %D%/machine/cloud_config.h
kit_sources += %D%/machine/fence.c
kit_sources += %D%/machine/guest.c
kit_sources += %D%/machine/layout.c
kit_sources += %D%/machine/layout.h
kit_sources += %D%/machine/minify.c
kit_sources += %D%/machine/minify.h
kit_sources += %D%/machine/script.c
kit_sources += %D%/machine/script.h
kit_sources += %D%/machine/service.c
kit_sources += %D%/machine/setup.c
kit_sources += %D%/machine/setup.h
kit_sources += %D%/machine/ssh.c
kit_sources += %D%/plugin.c
kit_sources += %D%/plugin.h
kit_sources += %D%/quote.c
kit_sources += %D%/quote.h
kit_sources += %D%/team.c
kit_sources += %D%/run.c
kit_sources += %D%/site_name.c
kit_sources += %D%/site_name.h
kit_sources += %D%/sites.h
kit_sources += %D%/sites_orders.c
kit_sources += %D%/sites_read.c
kit_sources += %D%/sites_routes.c
kit_sources += %D%/spec.c
kit_sources += %D%/spec.h
kit_sources += %D%/spec_network.c
kit_sources += %D%/spec_ports.c
kit_sources += %D%/text.c

noinst_LTLIBRARIES += sdk/kit/libkit.la
sdk_kit_libkit_la_SOURCES = $(kit_sources)
nodist_sdk_kit_libkit_la_SOURCES = node/memories_server.py.c node/retry.sh.c node/guest.sh.c node/guest_packages.sh.c
nodist_sdk_kit_libkit_la_SOURCES += node/reliance.sh.c node/gpu.sh.c
nodist_sdk_kit_libkit_la_SOURCES += node/short_stand_in.py.c node/memory_guard.py.c
sdk_kit_libkit_la_CFLAGS = $(plugin_cflags)
sdk_kit_libkit_la_LIBADD = common/base/libbase.la

# $(call kit_member,OBJECT,LIST,ARCHIVES) makes one object of the public names in LIST and what they need. All other
# symbols become local, so that they can't clash with an author's; only the compiler's own stay. Code for link-time
# optimization would bring them back.
kit_member = $(LD) -r -o $(1).new $$($(SED) -n 's/^[a-z]/-u &/p' $(srcdir)/$(2)) $(3) && \
	$(OBJCOPY) --wildcard --keep-global-symbols=$(srcdir)/$(2) --keep-global-symbol='__*' \
	  --remove-section='.gnu.lto_*' --remove-section='.gnu.debuglto_*' $(1).new && \
	mv $(1).new $(1)

# Only machine drivers link the second member.
kitlibdir = $(libdir)
kitlib_DATA = sdk/kit/libmemories-kit.a
sdk/kit/libmemories-kit.a: sdk/kit/libkit.la sdk/kit/symbols.list $(driver_object)
	$(AM_V_GEN)$(call kit_member,$(@D)/memories-kit.o,sdk/kit/symbols.list,$(@D)/.libs/libkit.a)
	$(AM_V_at)rm -f $@ && $(AR) crs $@ $(@D)/memories-kit.o $(driver_object)
CLEANFILES += $(kitlib_DATA)
EXTRA_DIST += sdk/kit/symbols.list
dist_man_MANS += docs/man/memories-kit.3
pkgconfig_DATA += sdk/kit/memories-kit.pc
