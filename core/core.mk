# The kernel. libcore.la needs nothing of operations/; core/library.mk makes the installed library of both.
# Not libcurl: it is loaded when it is needed (core/http/curl.h).
# scripts/portable/build.sh overrides core_crypto_libs.
core_crypto_libs = $(OPENSSL_LIBS)
core_libs = core/libcore.la $(JSON_C_LIBS) $(SQLITE_LIBS) $(core_crypto_libs) $(LTDL_LIBS) -lpthread -lm

core_sources =
include core/base/base.mk
include core/engine/engine.mk
include core/http/http.mk
include core/loader/loader.mk
include core/schemas/schemas.mk
include core/store/store.mk
include core/validator/validator.mk

noinst_LTLIBRARIES += core/libcore.la
core_libcore_la_SOURCES = $(core_sources)
nodist_core_libcore_la_SOURCES = $(core_schemas:.json=.json.c)
core_libcore_la_LIBADD = common/base/libbase.la common/product/libinstallation.la
core_libcore_la_CFLAGS = $(AM_CFLAGS) $(JSON_C_CFLAGS) $(SQLITE_CFLAGS) $(CURL_CFLAGS) $(OPENSSL_CFLAGS)
EXTRA_DIST += $(core_schemas)
CLEANFILES += $(core_schemas:.json=.json.c)
