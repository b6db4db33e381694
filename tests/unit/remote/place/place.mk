check_PROGRAMS += %D%/test_place
%C%_test_place_LDADD = $(unit_libs)
dist_noinst_DATA += %D%/ssh
