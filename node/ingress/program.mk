# memories-gateway: for this machine, static for nodes, and as images for swarms. server/server.mk and cross.mk have the recipes.
node_memories_gateway_SOURCES = %D%/main.c
node_memories_gateway_CFLAGS = $(service_cflags)
node_memories_gateway_LDADD = $(ingress_libs)
dist_man_MANS += docs/man/memories-gateway.1

static_gateway = server/image/memories-gateway
$(static_gateway): $(node_memories_gateway_OBJECTS) $(static_archives) common/base/libbase.la server/main/without_tls.c
	$(call link_static,$(static_compile),$(call static_inputs,$(node_memories_gateway_OBJECTS), \
	  $(node_memories_gateway_SOURCES)),$(MICROHTTPD_STATIC),$(JSON_C_LIBS) $(NETTLE_LIBS))

# $(call gateway_image,OPTIONS OF image.sh), of the first prerequisite. For the link, see swarmed/plan/plan_gateway.c.
gateway_image = $(AM_V_GEN)$(SHELL) $(srcdir)/server/image.sh --link memories-server $(1) $< $@ \
	$(basename $(@F)):$(VERSION) >/dev/null
# Only gateways that order certificates need lego and the public authorities' roots, which double an image's size.
image_lego = $(firstword $(wildcard /usr/bin/lego /usr/local/bin/lego))
image_roots = $(wildcard /etc/ssl/certs/ca-certificates.crt)
$(static_gateway)-slim.tar: $(static_gateway) $(image_haproxy) server/image.sh server/gather.sh
	$(call gateway_image,$(addprefix --with ,$(image_haproxy)))
$(static_gateway).tar: $(static_gateway) $(image_haproxy) $(image_lego) $(image_roots) server/image.sh server/gather.sh
	$(call gateway_image,--with $(image_haproxy) --with $(image_lego) --with-roots)
CLEANFILES += $(static_gateway) $(static_gateway)-slim.tar $(static_gateway).tar

if CROSS_SERVER
cross_gateway = server/image/$(CROSS_ARCHITECTURE)/memories-gateway
cross_of_gateway = $(addprefix server/cross/,$(node_memories_gateway_OBJECTS))
if WITH_GATEWAY
crossimage_SCRIPTS += $(cross_gateway)
crossimage_DATA += $(cross_gateway)-slim.tar
endif
$(cross_of_gateway): server/cross/%.$(OBJEXT): %.$(OBJEXT)
	$(cross_compile_twin)
$(cross_gateway): $(cross_of_gateway) $(cross_of_libraries) $(cross_of_base) $(CROSS_ROOT) server/main/without_tls.c
	$(call link_static,$(cross_compile),$(filter %.$(OBJEXT),$^),$(CROSS_MICROHTTPD),-ljson-c -lhogweed -lnettle -lgmp)
$(cross_gateway)-slim.tar: $(cross_gateway) server/image.sh
	$(call gateway_image,--haproxy-of-node)
CLEANFILES += $(cross_of_gateway) $(cross_gateway) $(cross_gateway)-slim.tar
endif

if WITH_GATEWAY
pkglibexec_PROGRAMS += node/memories-gateway
image_SCRIPTS += $(static_gateway)
image_DATA += $(static_gateway)-slim.tar $(if $(and $(image_haproxy),$(image_lego),$(image_roots)),$(static_gateway).tar)
endif
