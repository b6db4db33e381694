operations_sources += \
	%D%/channel.c \
	%D%/link.c %D%/link.h \
	%D%/proxy.c %D%/proxy.h \
	%D%/tunnels.c %D%/tunnels.h
operations_strings += node/relay.py.c
