# The static server and its image once more, for nodes with the other processor (m4/cross_server.m4).

# The one command that adds them to an installation. An error names it, as it stands in the installed file.
install-cross:
	$(srcdir)/scripts/cross-setup.sh .
	$(MAKE)
	`$(MKDIR_P) '$(DESTDIR)$(imagedir)' 2>/dev/null; test -w '$(DESTDIR)$(imagedir)' || command -v sudo` \
	  $(MAKE) install DESTDIR='$(DESTDIR)'
if WITH_INGRESS
cross_installs = install-cross-command
endif
install-data-local: $(cross_installs)
uninstall-local: uninstall-cross-command
install-cross-command:
	$(MKDIR_P) '$(DESTDIR)$(imagedir)'
	umask 022 && echo 'make -C $(abs_builddir) install-cross' >'$(DESTDIR)$(imagedir)/cross-command'
uninstall-cross-command:
	rm -f '$(DESTDIR)$(imagedir)/cross-command'
.PHONY: install-cross install-cross-command uninstall-cross-command

if CROSS_SERVER
cross_server = server/image/$(CROSS_ARCHITECTURE)/memories-server
crossimagedir = $(imagedir)/$(CROSS_ARCHITECTURE)
crossimage_SCRIPTS =
crossimage_DATA =
if WITH_SERVER
crossimage_SCRIPTS += $(cross_server)
crossimage_DATA += $(cross_server).tar
endif
cross_compile = $(CROSS_CC) $(CROSS_SYSROOT) $(DEFS) $(server_libserver_a_CPPFLAGS) $(CPPFLAGS) \
	$(filter-out $(SANITIZE),$(AM_CFLAGS)) $(service_own_cflags) $(CROSS_CFLAGS)

# Each object is made again whenever its native twin is, which knows the headers and the files that are built in.
cross_of_server = $(addprefix server/cross/,$(server_memories_server_OBJECTS) $(server_libserver_a_OBJECTS))
cross_of_libraries = $(addprefix server/cross/,$(node_libingress_a_OBJECTS) $(common_service_libservice_a_OBJECTS))
cross_of_base = $(patsubst %.lo,server/cross/%.$(OBJEXT),$(common_base_libbase_la_OBJECTS))
cross_objects = $(cross_of_server) $(cross_of_libraries) $(cross_of_base)
cross_compile_twin = $(AM_V_CC)$(MKDIR_P) $(@D) && $(filter-out -L%,$(cross_compile)) -c -o $@ \
	$(srcdir)/$(*D)/$(lastword $(subst -, ,$(*F))).c
$(cross_of_server) $(cross_of_libraries): server/cross/%.$(OBJEXT): %.$(OBJEXT)
	$(cross_compile_twin)
$(cross_of_base): server/cross/%.$(OBJEXT): %.lo
	$(cross_compile_twin)

$(cross_server): $(cross_objects) $(CROSS_ROOT) server/main/without_tls.c
	$(call link_static,$(cross_compile),$(cross_objects),$(CROSS_MICROHTTPD),-ljson-c -lsqlite3 -lhogweed -lnettle -lgmp $(WORDS_LIBS))

# Debian can't install HAProxy for two processors at once.
$(cross_server).tar: $(cross_server) server/image.sh
	$(AM_V_GEN)$(SHELL) $(srcdir)/server/image.sh --haproxy-of-node $(cross_server) $@ \
	  memories-server:$(VERSION) --listen 0.0.0.0 >/dev/null
CLEANFILES += $(cross_objects) $(cross_server) $(cross_server).tar
endif
