server_sources += %D%/store.h
