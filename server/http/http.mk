server_sources += %D%/request.h
