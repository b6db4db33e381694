server_sources += %D%/api.h

# The notes
server_sources += %D%/bulk.h
server_sources += %D%/export.c
server_sources += %D%/import.c
server_sources += %D%/memories.c
server_sources += %D%/revision.c
server_sources += %D%/searching.c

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
server_sources += %D%/look.c
server_sources += %D%/look.h
server_sources += %D%/look_arguments.c
server_sources += %D%/look_arguments.h
server_sources += %D%/look_finding.c
server_sources += %D%/look_finding.h
server_sources += %D%/mcp.c
server_sources += %D%/models.c
server_sources += %D%/openapi.c
server_sources += %D%/tools.c
server_sources += %D%/tools.h
tool_descriptions = %D%/tools/forget.json %D%/tools/look.json %D%/tools/recall.json %D%/tools/remember.json
EXTRA_DIST += %D%/openapi.json $(tool_descriptions)
%D%/libserver_a-openapi.$(OBJEXT): %D%/openapi.json
%D%/libserver_a-tools.$(OBJEXT): $(tool_descriptions)
