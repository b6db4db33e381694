worker_sources += %D%/call.c
worker_sources += %D%/call.h
worker_sources += %D%/key.c
worker_sources += %D%/models.c
worker_sources += %D%/models.h
worker_sources += %D%/refusal.c
worker_sources += %D%/translation.c
