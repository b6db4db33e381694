# server/worker/fetch, server/worker/gdal, server/worker/raster
check_PROGRAMS += %D%/fetch/test_reach
%C%_fetch_test_reach_CFLAGS = $(worker_cflags)
%C%_fetch_test_reach_LDADD = $(worker_libs) $(CHECK_LIBS)

# server/worker/main, server/worker/settings
check_PROGRAMS += %D%/main/test_confinement %D%/settings/test_settings
%C%_main_test_confinement_SOURCES = %D%/main/test_confinement.c server/worker/main/confinement.c
%C%_main_test_confinement_CFLAGS = $(server_cflags)
%C%_main_test_confinement_LDADD = $(server_libs) $(CHECK_LIBS)
%C%_settings_test_settings_CFLAGS = $(worker_cflags)
%C%_settings_test_settings_LDADD = $(worker_libs) $(CHECK_LIBS)

# server/worker/stac, and the slots that it shares with server/worker/raster
if HAVE_GDAL
check_PROGRAMS += %D%/raster/test_slots
%C%_raster_test_slots_CFLAGS = $(worker_cflags)
%C%_raster_test_slots_LDADD = $(worker_libs) $(CHECK_LIBS)
check_PROGRAMS += %D%/stac/test_assets %D%/stac/test_cache %D%/stac/test_recipe
%C%_stac_test_assets_SOURCES = %D%/stac/test_assets.c tests/unit/support/shared.c
%C%_stac_test_assets_CFLAGS = $(worker_cflags)
%C%_stac_test_assets_LDADD = $(worker_libs) $(CHECK_LIBS)
%C%_stac_test_cache_CFLAGS = $(worker_cflags)
%C%_stac_test_cache_LDADD = $(worker_libs) $(CHECK_LIBS)
%C%_stac_test_recipe_CFLAGS = $(worker_cflags)
%C%_stac_test_recipe_LDADD = $(worker_libs) $(CHECK_LIBS)
endif

# server/worker/vector
if HAVE_GDAL
check_PROGRAMS += %D%/vector/test_values
%C%_vector_test_values_CFLAGS = $(worker_cflags)
%C%_vector_test_values_LDADD = $(worker_libs) $(CHECK_LIBS)
endif

# server/worker/models
check_PROGRAMS += %D%/models/test_translation
%C%_models_test_translation_CFLAGS = $(worker_cflags)
%C%_models_test_translation_LDADD = $(worker_libs) $(CHECK_LIBS)
