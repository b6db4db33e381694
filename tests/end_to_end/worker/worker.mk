# The program, and the way to it
EXTRA_DIST += %D%/program.py %D%/relay.py %D%/stage.py %D%/tree.py
sanitized_tests += %D%/program.sh %D%/relay.sh
plain_tests += %D%/tree.sh

# The guard, and rasters
sanitized_tests += %D%/guard.sh %D%/rasters.sh
EXTRA_DIST += %D%/driven.py %D%/guard.py %D%/rasters.py
if HAVE_GDAL
EXTRA_PROGRAMS += %D%/driver
check_DATA += %D%/driver$(EXEEXT)
CLEANFILES += %D%/driver$(EXEEXT)
%C%_driver_SOURCES = %D%/driver.c
%C%_driver_CFLAGS = $(worker_cflags)
%C%_driver_LDADD = $(worker_libs)
endif

# Catalogues
sanitized_tests += %D%/outlines.sh %D%/satellites.sh %D%/searching.sh
EXTRA_DIST += %D%/catalogue.py %D%/outlines.py %D%/satellites.py %D%/searching.py

# Vector sources
EXTRA_DIST += %D%/collections_of_maps.py %D%/look.py %D%/map_files.py %D%/vector.py
EXTRA_DIST += tests/end_to_end/server/clients/mcp_look.mjs
sanitized_tests += %D%/collections_of_maps.sh %D%/look.sh %D%/vector.sh

# Models
sanitized_tests += %D%/models.sh
plain_tests += %D%/llama.sh %D%/openai.sh
EXTRA_DIST += %D%/endpoint.py %D%/llama.py %D%/models.py %D%/openai.py

# Vectors for notes
EXTRA_DIST += %D%/embedding.py
sanitized_tests += %D%/embedding.sh

# The page
system_tests += %D%/place.sh
plain_tests += %D%/use_case.sh
EXTRA_DIST += %D%/fields.py %D%/place.py %D%/use_case.py

# Deployments
sanitized_tests += %D%/deployed.sh
plain_tests += %D%/cluster.sh %D%/shipped.sh
EXTRA_DIST += tests/end_to_end/lib/sources.sh
