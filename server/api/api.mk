server_sources += %D%/api.h

# The notes
server_sources += %D%/bulk.h
server_sources += %D%/export.c
server_sources += %D%/import.c
server_sources += %D%/memories.c
server_sources += %D%/parameters.c

# The log

# Health and metrics
server_sources += %D%/health.c
server_sources += %D%/metrics.c

# The standards of other programs
