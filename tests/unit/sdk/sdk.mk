# sdk/compose
check_PROGRAMS += %D%/compose/test_import
%C%_compose_test_import_LDADD = $(unit_libs)
