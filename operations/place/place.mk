operations_sources += \
	%D%/address.c \
	%D%/backend.h \
	%D%/directory.c \
	%D%/place.c %D%/place.h \
	%D%/probe.c \
	%D%/provided.c \
	%D%/scheme.c
