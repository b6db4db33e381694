operations_sources += \
	%D%/answers.c %D%/answers.h \
	%D%/context.c %D%/context.h \
	%D%/context_check.c \
	%D%/care_lock.c %D%/care_lock.h \
	%D%/plugins.c \
	%D%/progress.c %D%/progress.h \
	%D%/unwell.c %D%/unwell.h
