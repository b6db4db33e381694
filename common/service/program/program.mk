service_sources += %D%/command_line.c %D%/command_line.h
service_sources += %D%/daemon.c %D%/daemon.h
service_sources += %D%/scratch.c
service_sources += %D%/sockets.c %D%/sockets.h
service_sources += %D%/text_file.c %D%/text_file.h
