# libmemories-core: the kernel and the operations in one file, with only the public names visible.
# Never unmapped: plugins, which stay in the process, keep pointers into it.
lib_LTLIBRARIES += core/libmemories-core.la
# Libtool makes .so.MAJOR.AGE.REVISION of CURRENT:REVISION:AGE, where MAJOR is CURRENT - AGE.
library_version = $(word $1,$(subst :, ,$(LIBRARY_VERSION_INFO)))
library_soname = libmemories-core.so.$(shell expr $(call library_version,1) - $(call library_version,3))
library_file = $(library_soname).$(call library_version,3).$(call library_version,2)
# Links, so that a program which names the file of 1.0.0 or 1.1.0 gets the library that fits the installed plugins.
former_library_files = libmemories-core.so.0.0.0 libmemories-core.so.0.1.0
core_libmemories_core_la_SOURCES =
core_libmemories_core_la_LIBADD = $(library_libs)
core_libmemories_core_la_LDFLAGS = $(AM_LDFLAGS) -version-info $(LIBRARY_VERSION_INFO) \
	-no-undefined -Wl,--version-script=$(srcdir)/core/memories-core.map -Wl,-z,defs -Wl,-z,now -Wl,-z,nodelete \
	$(builtin_ldflags)
EXTRA_core_libmemories_core_la_DEPENDENCIES = core/memories-core.map $(builtin_plugins)
EXTRA_DIST += core/memories-core.map

pkgconfig_DATA += core/memories-core.pc
EXTRA_DIST += core/memories-core.pc.in core/memories-core-uninstalled.pc.in
