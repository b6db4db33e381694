# All of the worker but main/, for the program and its tests. Without GDAL it has models alone.
worker_sources =
worker_gdal_sources =
include server/worker/fetch/fetch.mk
include server/worker/gdal/gdal.mk
include server/worker/models/models.mk
include server/worker/raster/raster.mk
include server/worker/settings/settings.mk
include server/worker/sources/sources.mk
include server/worker/stac/stac.mk
include server/worker/vector/vector.mk
worker_cflags = $(server_cflags) $(CURL_CFLAGS) $(GDAL_CFLAGS)
worker_libs = server/worker/libworker.a $(server_libs) $(CURL_LIBS) $(GDAL_LIBS)
server_worker_libworker_a_AR = $(AR) cr
server_worker_libworker_a_SOURCES = $(worker_sources)
server_worker_libworker_a_CFLAGS = $(worker_cflags)
if HAVE_GDAL
server_worker_libworker_a_SOURCES += $(worker_gdal_sources)
endif

include server/worker/main/main.mk
server_worker_memories_worker_SOURCES = $(worker_main_sources)
server_worker_memories_worker_CFLAGS = $(worker_cflags)
server_worker_memories_worker_LDADD = $(worker_libs)
dist_man_MANS += docs/man/memories-worker.1

# The folder that is brought to nodes (docs/server/worker.md). A build with sanitizers makes it only when asked to.
EXTRA_DIST += server/worker/run.in server/worker/tree.sh
worker_tree = server/image/memories-worker
$(worker_tree)/run: server/worker/memories-worker$(EXEEXT) $(image_haproxy) server/worker/tree.sh server/worker/run.in server/gather.sh
	$(AM_V_GEN)$(SHELL) $(srcdir)/server/worker/tree.sh $(addprefix --with ,$(image_haproxy)) $(addprefix --proj ,$(PROJ_DATA_DIR)) \
	  server/worker/memories-worker$(EXEEXT) $(worker_tree)

# The same for the other architecture, from the libraries of a sysroot (server/cross.mk).
worker_trees = memories-worker
if CROSS_WORKER
worker_trees += $(CROSS_ARCHITECTURE)/memories-worker
cross_worker = server/cross/memories-worker
cross_worker_tree = server/image/$(CROSS_ARCHITECTURE)/memories-worker
cross_of_worker = $(addprefix server/cross/,$(server_worker_memories_worker_OBJECTS) $(server_worker_libworker_a_OBJECTS))
$(cross_of_worker): private cross_compile += $(subst -isystem /,-isystem $(CROSS_ROOT)/,$(GDAL_CFLAGS))
$(cross_of_worker): server/cross/%.$(OBJEXT): %.$(OBJEXT)
	$(cross_compile_twin)
# As an archive, so that only what the worker calls is linked.
server/cross/libserver.a: $(addprefix server/cross/,$(server_libserver_a_OBJECTS)) $(cross_of_libraries) $(cross_of_base)
	$(AM_V_AR)rm -f $@ && `$(CROSS_CC) -print-prog-name=ar` qcs $@ $^
$(cross_worker): $(cross_of_worker) server/cross/libserver.a $(CROSS_ROOT)
	$(AM_V_CCLD)$(cross_compile) -s -o $@ $(cross_of_worker) server/cross/libserver.a -Wl,--as-needed,--allow-shlib-undefined \
	  $(filter -l%,$(worker_libs)) -lm
$(cross_worker_tree)/run: $(cross_worker) server/worker/tree.sh server/worker/run.in server/gather.sh
	$(AM_V_GEN)$(SHELL) $(srcdir)/server/worker/tree.sh --sysroot $(CROSS_ROOT) --with $(CROSS_ROOT)/usr/sbin/haproxy \
	  $(addprefix --proj ,$(PROJ_DATA_DIR)) $(cross_worker) $(cross_worker_tree)
CLEANFILES += $(cross_of_worker) server/cross/libserver.a $(cross_worker)
endif

all-local: $(cross_worker_tree:%=%/run)
install-data-local: $(worker_installs)
uninstall-local: $(worker_installs:%=un%)
clean-local: clean-worker-tree
install-worker-tree: $(worker_trees:%=server/image/%/run) uninstall-worker-tree
	$(MKDIR_P) '$(DESTDIR)$(imagedir)'
	umask 022 && cd server/image && cp -R --parents --reflink=auto $(worker_trees) '$(abspath $(DESTDIR)$(imagedir))/'
uninstall-worker-tree:
	rm -rf $(worker_trees:%='$(DESTDIR)$(imagedir)/%')
clean-worker-tree:
	rm -rf $(worker_trees:%=server/image/%)
.PHONY: install-worker-tree uninstall-worker-tree clean-worker-tree

if WITH_SERVER
noinst_LIBRARIES += server/worker/libworker.a
pkglibexec_PROGRAMS += server/worker/memories-worker
worker_installs = install-worker-tree
if !INSTRUMENTED
noinst_DATA = $(worker_tree)/run
endif
endif
