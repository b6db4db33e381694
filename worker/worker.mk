# All of the worker but main/, for the program and its tests. Without GDAL it has models alone.
worker_sources =
worker_gdal_sources =
include worker/fetch/fetch.mk
include worker/gdal/gdal.mk
include worker/models/models.mk
include worker/raster/raster.mk
include worker/settings/settings.mk
include worker/sources/sources.mk
include worker/stac/stac.mk
include worker/vector/vector.mk
worker_cflags = $(server_cflags) $(CURL_CFLAGS) $(GDAL_CFLAGS)
worker_libs = worker/libworker.a $(server_libs) $(CURL_LIBS) $(GDAL_LIBS)
noinst_LIBRARIES += worker/libworker.a
worker_libworker_a_AR = $(AR) cr
worker_libworker_a_SOURCES = $(worker_sources)
worker_libworker_a_CFLAGS = $(worker_cflags)
if HAVE_GDAL
worker_libworker_a_SOURCES += $(worker_gdal_sources)
endif

pkglibexec_PROGRAMS += worker/memories-worker
include worker/main/main.mk
worker_memories_worker_SOURCES = $(worker_main_sources)
worker_memories_worker_CFLAGS = $(worker_cflags)
worker_memories_worker_LDADD = $(worker_libs)
dist_man_MANS += docs/man/memories-worker.1

# The folder that is brought to nodes (docs/server/worker.md). A build with sanitizers makes it only when asked to.
EXTRA_DIST += worker/run.in worker/tree.sh
worker_tree = server/image/memories-worker
$(worker_tree)/run: worker/memories-worker$(EXEEXT) $(image_haproxy) worker/tree.sh worker/run.in server/gather.sh
	$(AM_V_GEN)$(SHELL) $(srcdir)/worker/tree.sh $(addprefix --with ,$(image_haproxy)) $(addprefix --proj ,$(PROJ_DATA_DIR)) \
	  worker/memories-worker$(EXEEXT) $(worker_tree)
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
