# Tests of the kernel, in the folders that it has.

# All of the kernel, and nothing above it. Libtool keeps an archive between the two options only if all is one word.
check_PROGRAMS += %D%/test_kernel
%C%_test_kernel_LDFLAGS = $(AM_LDFLAGS) -Wl,--whole-archive,core/.libs/libcore.a,--no-whole-archive
%C%_test_kernel_LDADD = $(core_libs) $(CHECK_LIBS)

check_PROGRAMS += %D%/base/test_file %D%/base/test_hint_parts
%C%_base_test_file_LDADD = $(unit_libs)
%C%_base_test_hint_parts_LDADD = $(unit_libs)

check_PROGRAMS += %D%/engine/test_engine %D%/engine/test_plan
%C%_engine_test_engine_SOURCES = %D%/engine/test_engine.c %D%/engine/fake_cloud.c %D%/engine/fake_cloud.h \
	$(crash_points)
%C%_engine_test_engine_CPPFLAGS = $(crash_cppflags)
%C%_engine_test_engine_CFLAGS = $(unit_cflags) $(SQLITE_CFLAGS)
%C%_engine_test_engine_LDADD = $(unit_libs)
%C%_engine_test_plan_LDADD = $(unit_libs)

check_PROGRAMS += %D%/http/test_http
%C%_http_test_http_SOURCES = %D%/http/test_http.c %D%/http/http_server.c %D%/http/http_server.h
%C%_http_test_http_LDADD = $(unit_libs) -lssl

check_PROGRAMS += %D%/loader/test_admission %D%/loader/test_call %D%/loader/test_isolate %D%/loader/test_loader \
	%D%/loader/test_metadata %D%/loader/test_run
%C%_loader_test_admission_LDADD = $(unit_libs)
%C%_loader_test_call_LDADD = $(unit_libs)
%C%_loader_test_isolate_LDADD = $(unit_libs)
%C%_loader_test_loader_LDADD = $(unit_libs)
%C%_loader_test_metadata_LDADD = $(unit_libs)
%C%_loader_test_run_LDADD = $(unit_libs)

check_PROGRAMS += %D%/store/test_history %D%/store/test_seal %D%/store/test_store
%C%_store_test_history_CFLAGS = $(unit_cflags) $(SQLITE_CFLAGS)
%C%_store_test_history_LDADD = $(unit_libs)
%C%_store_test_seal_SOURCES = %D%/store/test_seal.c $(crash_points)
%C%_store_test_seal_CPPFLAGS = $(crash_cppflags)
%C%_store_test_seal_CFLAGS = $(unit_cflags) $(SQLITE_CFLAGS)
%C%_store_test_seal_LDADD = $(unit_libs)
%C%_store_test_store_SOURCES = %D%/store/test_store.c $(crash_points)
%C%_store_test_store_CPPFLAGS = $(crash_cppflags)
%C%_store_test_store_CFLAGS = $(unit_cflags) $(SQLITE_CFLAGS)
%C%_store_test_store_LDADD = $(unit_libs)

check_PROGRAMS += %D%/validator/test_schema
%C%_validator_test_schema_LDADD = $(unit_libs)
