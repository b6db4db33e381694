worker_main_sources =
worker_main_sources += %D%/confinement.c
worker_main_sources += %D%/main.c
worker_main_sources += %D%/options.c
worker_main_sources += %D%/serve.c
worker_main_sources += %D%/serve.h
