server_sources += %D%/command_line.c %D%/command_line.h
server_sources += %D%/daemon.c %D%/daemon.h
server_sources += %D%/scratch.c %D%/scratch.h
server_sources += %D%/sockets.c %D%/sockets.h
server_sources += %D%/text_file.c %D%/text_file.h
