# All of the server but main/, for the program and its tests.
server_sources =
include server/api/api.mk
include server/budget/budget.mk
include server/bulk/bulk.mk
include server/client/client.mk
include server/embedding/embedding.mk
include server/index/index.mk
include server/log/log.mk
include server/mcp/mcp.mk
include server/notes/notes.mk
include server/page/page.mk
include server/relay/relay.mk
include server/search/search.mk
include server/store/store.mk
include server/words/words.mk
server_cflags = $(service_cflags) $(SQLITE_CFLAGS)
server_libs = server/libserver.a $(ingress_libs) $(SQLITE_LIBS) $(WORDS_LIBS)
server_libserver_a_AR = $(AR) cr
server_libserver_a_SOURCES = $(server_sources)
server_libserver_a_CFLAGS = $(server_cflags)

# It is installed beside the other programs that nodes run, where the local provider looks for them.
include server/main/main.mk
server_memories_server_SOURCES = $(server_main_sources)
server_memories_server_CFLAGS = $(server_cflags)
server_memories_server_LDADD = $(server_libs)
dist_man_MANS += docs/man/memories-server.1
include server/bridge/bridge.mk
include server/transfer/transfer.mk

# The same server as one static program, which needs nothing on a node.
# Debian's libmicrohttpd.a can do HTTPS too and refers to gnutls, of which there is no static library. This server speaks
# plain HTTP: but for two (without_tls.c) none of these functions is ever called, and each stands for abort. So does
# dlopen, with which SQLite would load extensions.
static_server = server/image/memories-server
EXTRA_DIST += server/main/without_tls.c
# $(call static_inputs,OBJECTS,SOURCES): a program's objects, unless these have sanitizers, which can't be linked statically.
if INSTRUMENTED
static_inputs = $(addprefix $(srcdir)/,$(filter %.c,$(2) $(ingress_sources) $(service_sources) $(base_sources)))
static_flags = $(filter -O%,$(CFLAGS)) $(filter-out $(SANITIZE),$(server_cflags))
else
static_inputs = $(1) $(static_archives) common/base/.libs/libbase.a
static_flags = $(CFLAGS)
endif
static_archives = node/libingress.a common/service/libservice.a
static_compile = $(CC) $(DEFS) $(server_libserver_a_CPPFLAGS) $(CPPFLAGS) $(static_flags)
# $(call link_static,COMPILER AND FLAGS,INPUTS,libmicrohttpd.a,OTHER LIBRARIES)
link_static = $(AM_V_CCLD)$(MKDIR_P) $(@D) && \
	stubs=`$(NM) -A -u "$(3)" 2>/dev/null | \
	  sed -n 's/.* U \(gnutls_[a-z0-9_]*\)$$/-Wl,--defsym=\1=abort/p' | \
	  grep -v 'gnutls_global_' | sort -u` && \
	$(1) -static -s -o $@ $(2) $(srcdir)/server/main/without_tls.c $$stubs "$(3)" \
	  -Wl,--wrap=dlopen,--defsym=__wrap_dlopen=abort $(4) -lm -lpthread
static_server_objects = $(server_memories_server_OBJECTS) server/libserver.a
$(static_server): $(static_server_objects) $(static_archives) common/base/libbase.la server/main/without_tls.c
	$(call link_static,$(static_compile),$(call static_inputs,$(static_server_objects),$(server_main_sources) \
	  $(server_sources)),$(MICROHTTPD_STATIC),$(JSON_C_LIBS) $(SQLITE_LIBS) $(WORDS_LIBS) $(NETTLE_LIBS))
include server/cross.mk

# An image for nodes that run containers, without a base image (docs/topologies/swarmed.md): that program, and this
# machine's HAProxy if it has one.
EXTRA_DIST += server/gather.sh server/image.sh
image_archive = server/image/memories-server.tar
image_haproxy = $(firstword $(wildcard /usr/sbin/haproxy /usr/local/sbin/haproxy /usr/bin/haproxy))
$(image_archive): $(static_server) $(image_haproxy) server/image.sh server/gather.sh
	$(AM_V_GEN)$(SHELL) $(srcdir)/server/image.sh $(addprefix --with ,$(image_haproxy)) $(static_server) $@ \
	  memories-server:$(VERSION) --listen 0.0.0.0 >server/image/id
image: $(image_DATA)
	@cat server/image/id
.PHONY: image
CLEANFILES += $(image_archive) $(static_server) server/image/id

# With SERVER_CFLAGS, a build that optimizes little to save time (quickstart.sh) has a server as fast as any.
server_objects = $(server_memories_server_OBJECTS) $(server_libserver_a_OBJECTS) $(node_libingress_a_OBJECTS) \
	$(common_service_libservice_a_OBJECTS) $(common_base_libbase_la_OBJECTS)
$(server_objects): private override CFLAGS += $(SERVER_CFLAGS)

if WITH_SERVER
noinst_LIBRARIES += server/libserver.a
pkglibexec_PROGRAMS += server/memories-server
image_SCRIPTS += $(static_server)
image_DATA += $(image_archive)
endif
