# What the tests of several folders share, and the test of the fake provider that they lean on.

# The public calls on the fake plugins.
check_LTLIBRARIES += %D%/libapifixture.la
%C%_libapifixture_la_SOURCES = %D%/api_fixture.c %D%/api_fixture.h
api_test_libs = %D%/libapifixture.la $(unit_libs)

# A host table for tests that drive a plugin's slots directly.
check_LTLIBRARIES += %D%/libfakehost.la
%C%_libfakehost_la_SOURCES = %D%/fake_host.c %D%/fake_host.h
fake_host_libs = %D%/libfakehost.la common/base/libbase.la $(CHECK_LIBS) $(JSON_C_LIBS) -lpthread

# What the tests of all clouds need besides.
if WITH_CLOUD
check_LTLIBRARIES += %D%/libcloudfixture.la
endif
%C%_libcloudfixture_la_SOURCES = %D%/cloud_fixture.c %D%/cloud_fixture.h %D%/shared.c %D%/shared.h
cloud_test_libs = %D%/libcloudfixture.la $(cloud_libs) $(fake_host_libs)

check_PROGRAMS += %D%/test_provider_fake
%C%_test_provider_fake_LDADD = $(unit_libs)
dist_noinst_DATA += %D%/cheap_scrypt.h %D%/skip.h %D%/tar_archive.h %D%/valgrind.h
