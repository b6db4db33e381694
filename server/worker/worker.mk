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
noinst_LIBRARIES += server/worker/libworker.a
server_worker_libworker_a_AR = $(AR) cr
server_worker_libworker_a_SOURCES = $(worker_sources)
server_worker_libworker_a_CFLAGS = $(worker_cflags)
if HAVE_GDAL
server_worker_libworker_a_SOURCES += $(worker_gdal_sources)
endif

pkglibexec_PROGRAMS += server/worker/memories-worker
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
if !INSTRUMENTED
noinst_DATA = $(worker_tree)/run
endif

install-data-local: install-worker-tree
uninstall-local: uninstall-worker-tree
clean-local: clean-worker-tree
install-worker-tree: $(worker_tree)/run uninstall-worker-tree
	$(MKDIR_P) '$(DESTDIR)$(imagedir)'
	umask 022 && cp -R --reflink=auto $(worker_tree) '$(DESTDIR)$(imagedir)/'
uninstall-worker-tree:
	rm -rf '$(DESTDIR)$(imagedir)/memories-worker'
clean-worker-tree:
	rm -rf $(worker_tree)
.PHONY: install-worker-tree uninstall-worker-tree clean-worker-tree
