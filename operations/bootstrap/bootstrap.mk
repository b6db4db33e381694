operations_sources += \
	%D%/architecture.c %D%/architecture.h \
	%D%/bootstrap.c %D%/bootstrap.h \
	%D%/explicit.c %D%/explicit.h \
	%D%/gateway.c %D%/gateway.h \
	%D%/notes.h \
	%D%/programs.c \
	%D%/server.c %D%/server.h \
	%D%/shipment.c %D%/shipment.h \
	%D%/users.c
# programs.c includes it.
$(operations_liboperations_la_OBJECTS): | node/memories_server.py.c
operations_strings += node/receiver.py.c
