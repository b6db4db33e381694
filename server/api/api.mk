server_sources += %D%/api.h

# The notes

# The log

# Health and metrics
server_sources += %D%/health.c
server_sources += %D%/metrics.c

# The standards of other programs
