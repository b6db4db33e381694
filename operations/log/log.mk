operations_sources += \
	%D%/catalog.c \
	%D%/envelope.c %D%/envelope.h \
	%D%/files.c \
	%D%/layout.c %D%/layout.h \
	%D%/lock.c \
	%D%/log.h \
	%D%/objects.c %D%/objects.h \
	%D%/read.c \
	%D%/record.c %D%/record.h \
	%D%/rekey.c \
	%D%/sweep.c \
	%D%/team.c %D%/team.h \
	%D%/team_private.h \
	%D%/versions.c \
	%D%/write.c
