server_sources += %D%/log.h
