operations_sources += \
	%D%/admit.c %D%/admit.h \
	%D%/copies.c %D%/copies.h \
	%D%/entrances.c \
	%D%/gate.c %D%/gate.h \
	%D%/growth.c \
	%D%/new_keys.c \
	%D%/peer_watch.c \
	%D%/port_watch.c %D%/port_watch.h \
	%D%/repeat.c %D%/repeat.h \
	%D%/replacement.c %D%/replacement.h \
	%D%/run.c %D%/run.h \
	%D%/traffic.c %D%/traffic.h \
	%D%/units_watch.c \
	%D%/watch.c %D%/watch.h
