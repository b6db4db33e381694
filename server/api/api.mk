server_sources += %D%/api.h

# The notes
server_sources += %D%/bulk.h
server_sources += %D%/editing.c
server_sources += %D%/export.c
server_sources += %D%/import.c
server_sources += %D%/import_compare.c %D%/import_compare.h
server_sources += %D%/import_file.c %D%/import_file.h
server_sources += %D%/import_options.c %D%/import_options.h
server_sources += %D%/import_state.h
server_sources += %D%/memories.c
server_sources += %D%/revision.c
server_sources += %D%/search_queue.c
server_sources += %D%/search_queue.h
server_sources += %D%/searching.c
server_sources += %D%/spaces.c
server_sources += %D%/warnings.c

# The log
server_sources += %D%/changes.c

# Sources
server_sources += %D%/sources.c
server_sources += %D%/worker_sources.c
server_sources += %D%/worker_sources.h

# Health and metrics
server_sources += %D%/health.c
server_sources += %D%/metrics.c

# The standards of other programs
server_sources += %D%/features.c
server_sources += %D%/features.h
server_sources += %D%/features_memories.c
server_sources += %D%/features_sources.c
server_sources += %D%/models.c
server_sources += %D%/openapi.c
EXTRA_DIST += %D%/openapi.json
%D%/libserver_a-openapi.$(OBJEXT): %D%/openapi.json
