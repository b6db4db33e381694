operations_sources += \
	remote/place/address.c remote/place/address.h \
	remote/place/backend.h \
	remote/place/directory.c \
	remote/place/place.c remote/place/place.h \
	remote/place/probe.c \
	remote/place/provided.c remote/place/provided.h \
	remote/place/scheme.c remote/place/scheme.h
