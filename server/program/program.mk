server_sources += %D%/sockets.c %D%/sockets.h
