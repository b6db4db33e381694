# The clouds' object storage as a place.
sanitized_tests += %D%/s3.sh %D%/storage.sh
plain_tests += %D%/memory.sh
system_tests += %D%/seaweedfs.sh
sanitized_tests += %D%/azurite.sh
EXTRA_DIST += %D%/azurite/package.json %D%/azurite/package-lock.json

EXTRA_PROGRAMS += %D%/send
check_DATA += %D%/send$(EXEEXT)
CLEANFILES += %D%/send$(EXEEXT)
%C%_send_CFLAGS = $(AM_CFLAGS) $(JSON_C_CFLAGS)
%C%_send_LDADD = $(library_libs)
