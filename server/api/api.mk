server_sources += %D%/api.h

# The notes

# The log

# Health and metrics

# The standards of other programs
