server_sources += %D%/arena.c
server_sources += %D%/arena.h
server_sources += %D%/buffer.c
server_sources += %D%/buffer.h
server_sources += %D%/clock.h
server_sources += %D%/embedded.h
server_sources += %D%/problem.c
server_sources += %D%/problem.h
