# In front of liboperations.la, fake_place.c takes the place of remote/place.
check_PROGRAMS += %D%/test_log %D%/test_model
%C%_test_log_SOURCES = %D%/test_log.c %D%/fake_place.c %D%/fake_place.h
%C%_test_log_LDADD = $(unit_libs)
%C%_test_model_SOURCES = %D%/test_model.c %D%/fake_place.c %D%/fake_place.h
%C%_test_model_LDADD = $(unit_libs)
