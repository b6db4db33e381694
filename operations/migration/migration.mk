operations_sources += \
	%D%/backward.c \
	%D%/endpoints.c %D%/endpoints.h \
	%D%/forecast.c \
	%D%/forward.c \
	%D%/handover.c \
	%D%/migration.c %D%/migration.h \
	%D%/steps.h \
	%D%/survey.c %D%/survey.h
