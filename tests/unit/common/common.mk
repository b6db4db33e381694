# common/base
base_test_libs = common/base/libbase.la $(JSON_C_LIBS) $(CHECK_LIBS)
check_PROGRAMS += %D%/base/test_base64
%C%_base_test_base64_CPPFLAGS = $(AM_CPPFLAGS)
if WITH_SERVICE
%C%_base_test_base64_CPPFLAGS += -DHAVE_NETTLE
endif
%C%_base_test_base64_LDADD = $(base_test_libs) $(NETTLE_LIBS)
check_PROGRAMS += %D%/base/test_buffer
%C%_base_test_buffer_LDADD = $(base_test_libs)
check_PROGRAMS += %D%/base/test_clock
%C%_base_test_clock_LDADD = $(base_test_libs)
check_PROGRAMS += %D%/base/test_fs
%C%_base_test_fs_LDADD = $(base_test_libs)
check_PROGRAMS += %D%/base/test_json_list
%C%_base_test_json_list_LDADD = $(base_test_libs)
check_PROGRAMS += %D%/base/test_json_strict
%C%_base_test_json_strict_LDADD = $(base_test_libs)
check_PROGRAMS += %D%/base/test_mask
%C%_base_test_mask_LDADD = $(base_test_libs)
check_PROGRAMS += %D%/base/test_path
%C%_base_test_path_LDADD = $(base_test_libs)
check_PROGRAMS += %D%/base/test_search
%C%_base_test_search_LDADD = $(base_test_libs)
check_PROGRAMS += %D%/base/test_utf8
%C%_base_test_utf8_LDADD = $(base_test_libs)

# common/service
dist_noinst_DATA += %D%/service/fixture.h
if WITH_SERVICE
check_PROGRAMS += %D%/service/json/test_decimal %D%/service/json/test_json_reader
%C%_service_json_test_decimal_LDADD = $(service_libs) $(CHECK_LIBS)
%C%_service_json_test_json_reader_LDADD = $(service_libs) $(CHECK_LIBS)
check_PROGRAMS += %D%/service/http/test_service %D%/service/http/test_tokens
%C%_service_http_test_service_LDADD = $(service_libs) $(CHECK_LIBS)
%C%_service_http_test_tokens_LDADD = $(service_libs) $(CHECK_LIBS)
endif

# Each file here finds the headers of the services' libraries.
%D%/%.o: AM_CFLAGS += $(MICROHTTPD_CFLAGS) $(NETTLE_CFLAGS)
