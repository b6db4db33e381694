operations_sources += \
	remote/state/bundles.c remote/state/bundles.h \
	remote/state/cache.c remote/state/cache.h \
	remote/state/lookup.c \
	remote/state/replica.c remote/state/replica.h \
	remote/state/secrets.c remote/state/secrets.h \
	remote/state/state.c remote/state/state.h \
	remote/state/writer.c
