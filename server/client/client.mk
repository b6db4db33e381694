server_sources += %D%/client.c %D%/client.h %D%/reply.c %D%/reply.h
