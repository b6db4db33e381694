operations_sources += \
	remote/log/catalog.c \
	remote/log/catalog.h \
	remote/log/envelope.c \
	remote/log/envelope.h \
	remote/log/files.c \
	remote/log/files.h \
	remote/log/layout.c \
	remote/log/layout.h \
	remote/log/log.h \
	remote/log/objects.c \
	remote/log/objects.h \
	remote/log/read.c \
	remote/log/record.c \
	remote/log/record.h \
	remote/log/rekey.c \
	remote/log/sweep.c \
	remote/log/team.c \
	remote/log/team.h \
	remote/log/team_private.h \
	remote/log/versions.c \
	remote/log/write.c
