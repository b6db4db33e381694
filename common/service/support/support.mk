service_sources += %D%/endpoint.c
service_sources += %D%/endpoint.h
service_sources += %D%/local_socket.c
service_sources += %D%/problem.c
service_sources += %D%/problem.h
