worker_sources += %D%/settings.c %D%/settings.h
