worker_sources += %D%/settings.c %D%/settings.h %D%/source_kind.h
