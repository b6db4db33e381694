server_sources += %D%/client.c %D%/client.h
