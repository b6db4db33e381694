worker_sources += %D%/kinds.c %D%/kinds.h %D%/sources.c %D%/sources.h
