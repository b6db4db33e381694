operations_sources += \
	%D%/context.c \
	%D%/export.c %D%/export.h \
	%D%/outcome.c %D%/outcome.h \
	%D%/result.c
