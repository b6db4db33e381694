operations_sources += \
	%D%/address.c %D%/address.h \
	%D%/backend.h \
	%D%/directory.c \
	%D%/place.c %D%/place.h \
	%D%/probe.c \
	%D%/provided.c %D%/provided.h \
	%D%/scheme.c %D%/scheme.h
