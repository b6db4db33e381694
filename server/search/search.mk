server_sources += %D%/search.h
