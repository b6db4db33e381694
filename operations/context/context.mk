operations_sources += \
	%D%/context.c %D%/context.h \
	%D%/context_check.c \
	%D%/keeper.c %D%/keeper.h \
	%D%/model_files.c %D%/model_files.h \
	%D%/packing.c %D%/packing.h \
	%D%/plugins.c \
	%D%/progress.c %D%/progress.h \
	%D%/records.c \
	%D%/shared.h \
	%D%/sources.c %D%/sources.h
