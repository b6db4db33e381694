operations_sources += \
	%D%/architecture.c \
	%D%/archive_service.c %D%/archive_service.h \
	%D%/bootstrap.c %D%/bootstrap.h \
	%D%/explicit.c %D%/explicit.h \
	%D%/gateway.c \
	%D%/legacy.c %D%/legacy.h %D%/notes.h \
	%D%/shipment.c %D%/shipment.h \
	%D%/stand_in.c \
	%D%/users.c
operations_strings += node/receiver.py.c %D%/server_script.py.c
CLEANFILES += %D%/server_script.py.c
%D%/server_script.py.c: node/memories_server.py
	$(call embed,bootstrap_server_script)
