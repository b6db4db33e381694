# Tests of the Google Cloud provider.

check_LTLIBRARIES += %D%/libfixture.la
%C%_libfixture_la_SOURCES = %D%/gcp_fixture.c %D%/gcp_fixture.h
gcp_test_libs = %D%/libfixture.la plugins/providers/gcp/libgcp.la $(cloud_test_libs)

check_PROGRAMS += %D%/test_batch %D%/test_client %D%/test_credentials %D%/test_doctor %D%/test_failure \
	%D%/test_google_auth %D%/test_properties %D%/test_settings %D%/test_telemetry
%C%_test_batch_LDADD = $(gcp_test_libs)
%C%_test_client_LDADD = $(gcp_test_libs)
%C%_test_credentials_LDADD = $(gcp_test_libs)
%C%_test_doctor_LDADD = $(gcp_test_libs)
%C%_test_failure_LDADD = $(gcp_test_libs)
%C%_test_google_auth_LDADD = $(gcp_test_libs)
%C%_test_properties_SOURCES = %D%/test_properties.c %D%/curl_url.c %D%/curl_url.h
%C%_test_properties_LDADD = $(gcp_test_libs) $(CURL_LIBS)
%C%_test_settings_LDADD = $(gcp_test_libs)
%C%_test_telemetry_LDADD = $(gcp_test_libs)
dist_noinst_DATA += %D%/google_auth.py
