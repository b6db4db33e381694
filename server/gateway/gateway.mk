server_sources += %D%/endpoint.c
server_sources += %D%/endpoint.h
