# libmemories-core: libcore.la holds the objects (unit tests link it and so reach inside); the library is libcore.la
# with only the public names visible.
# Not libcurl: it is loaded when it is needed (core/http/curl.h).
core_libs = $(JSON_C_LIBS) $(YAML_LIBS) $(SQLITE_LIBS) $(OPENSSL_LIBS) $(LTDL_LIBS) -lpthread -lm

core_sources =
nodist_core_libcore_la_SOURCES =

include schemas/schemas.mk
include core/base/base.mk
include core/bundle/bundle.mk
include core/config/config.mk
include core/validator/validator.mk
include core/loader/loader.mk
include core/store/store.mk
include core/engine/engine.mk
include core/http/http.mk
include core/pki/pki.mk
include core/bootstrap/bootstrap.mk
include core/archive/archive.mk
include core/context/context.mk
include core/record/record.mk
include core/blueprint/blueprint.mk
include core/session/session.mk
include core/node/node.mk
include core/data/data.mk
include core/status/status.mk
include core/logs/logs.mk
include core/converge/converge.mk
include core/backup/backup.mk
include core/realize/realize.mk
include core/preview/preview.mk
include core/change/change.mk
include core/api/api.mk
include remote/remote.mk
# Tools on top of the core, which the library has for public calls such as memories_import and memories_trial.
include sdk/compose/compose.mk
include sdk/decorators/decorators.mk
include sdk/inspect/inspect.mk
include sdk/logs/logs.mk
include sdk/loops/loops.mk
include sdk/recover/recover.mk
include sdk/run/run.mk
include sdk/trial/trial.mk
include sdk/uses/uses.mk

noinst_LTLIBRARIES += core/libcore.la
core_libcore_la_SOURCES = $(core_sources)
core_libcore_la_LIBADD = common/base/libbase.la common/product/libinstallation.la
core_libcore_la_CFLAGS = $(AM_CFLAGS) $(JSON_C_CFLAGS) $(YAML_CFLAGS) $(SQLITE_CFLAGS) $(CURL_CFLAGS) $(OPENSSL_CFLAGS)

# Never unmapped: plugins, which stay in the process, keep pointers into it.
lib_LTLIBRARIES += core/libmemories-core.la
# Libtool makes .so.MAJOR.AGE.REVISION of CURRENT:REVISION:AGE, where MAJOR is CURRENT - AGE.
library_version = $(word $1,$(subst :, ,$(LIBRARY_VERSION_INFO)))
library_soname = libmemories-core.so.$(shell expr $(call library_version,1) - $(call library_version,3))
library_file = $(library_soname).$(call library_version,3).$(call library_version,2)
# A link, so that a program which names the file of 1.0.0 gets the library that fits the installed plugins.
library_file_of_1_0 = libmemories-core.so.0.0.0
core_libmemories_core_la_SOURCES =
core_libmemories_core_la_LIBADD = core/libcore.la $(core_libs)
core_libmemories_core_la_LDFLAGS = $(AM_LDFLAGS) -version-info $(LIBRARY_VERSION_INFO) \
	-no-undefined -Wl,--version-script=$(srcdir)/core/memories-core.map -Wl,-z,defs -Wl,-z,now -Wl,-z,nodelete \
	$(builtin_ldflags)
EXTRA_core_libmemories_core_la_DEPENDENCIES = core/memories-core.map $(builtin_plugins)
EXTRA_DIST += core/memories-core.map $(core_schemas)

# A JSON Schema becomes a string that the library carries: schemas/a-b.json -> schema_a_b[] in schemas/a-b.json.c
core_schema_sources = $(core_schemas:.json=.json.c)
nodist_core_libcore_la_SOURCES += $(core_schema_sources) $(node_scripts:.sh=.sh.c) $(install_scripts:.sh=.sh.c)
CLEANFILES += $(core_schema_sources)
SUFFIXES = .json .json.c .sh .sh.c .py .py.c
.json.json.c:
	$(AM_V_GEN)$(MKDIR_P) $(@D) && $(SED) -e 's/\\/\\\\/g' -e 's/"/\\"/g' -e 's/^/"/' -e 's/$$/\\n"/' \
	  -e '1i extern const char schema_$(subst -,_,$(*F))[]; const char schema_$(subst -,_,$(*F))[] =' \
	  -e '$$a ;' $< > $@.tmp && mv $@.tmp $@

pkgconfig_DATA += core/memories-core.pc
EXTRA_DIST += core/memories-core.pc.in core/memories-core-uninstalled.pc.in
