# worker/fetch, worker/gdal, worker/raster

# worker/main, worker/settings
check_PROGRAMS += %D%/main/test_confinement %D%/settings/test_settings
%C%_main_test_confinement_SOURCES = %D%/main/test_confinement.c worker/main/confinement.c
%C%_main_test_confinement_CFLAGS = $(server_cflags)
%C%_main_test_confinement_LDADD = $(server_libs) $(CHECK_LIBS)
%C%_settings_test_settings_CFLAGS = $(worker_cflags)
%C%_settings_test_settings_LDADD = $(worker_libs) $(CHECK_LIBS)

# worker/stac

# worker/vector

# worker/models
