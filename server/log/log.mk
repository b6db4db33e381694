server_sources += %D%/kind.h %D%/log.c %D%/log.h %D%/own.c
