operations_sources += \
	%D%/channel.c \
	%D%/forwarder.c %D%/forwarder.h \
	%D%/link.c %D%/link.h \
	%D%/proxy.c %D%/proxy.h \
	%D%/tunnels.c %D%/tunnels.h
operations_strings += node/relay.py.c

pkglibexec_PROGRAMS += %D%/memories-forwarder
%C%_memories_forwarder_SOURCES = %D%/channel.c %D%/forwarder_main.c %D%/link.c
%C%_memories_forwarder_CFLAGS = $(AM_CFLAGS) $(JSON_C_CFLAGS)
%C%_memories_forwarder_LDADD = common/base/libbase.la $(JSON_C_LIBS)
