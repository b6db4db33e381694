worker_sources += %D%/settings.h %D%/source_kind.h
