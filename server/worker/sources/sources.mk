worker_sources += %D%/kinds.c %D%/sources.c %D%/sources.h
