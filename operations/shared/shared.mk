operations_sources += \
	%D%/bundles.c %D%/bundles.h \
	%D%/cache.c %D%/cache.h \
	%D%/draft.c \
	%D%/idle.c \
	%D%/lookup.c \
	%D%/replica.c %D%/replica.h \
	%D%/secrets.c %D%/secrets.h \
	%D%/shared.h \
	%D%/state.c %D%/state.h \
	%D%/summary.c %D%/summary.h \
	%D%/writer.c
