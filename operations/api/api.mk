operations_sources += \
	%D%/action.c \
	%D%/backup.c \
	%D%/backup_open.c \
	%D%/care.c \
	%D%/context.c \
	%D%/defragment.c \
	%D%/deploy.c \
	%D%/exec.c \
	%D%/export.c %D%/export.h \
	%D%/heal.c \
	%D%/manage.c \
	%D%/outcome.c %D%/outcome.h \
	%D%/releases.c \
	%D%/restart.c \
	%D%/restore.c \
	%D%/result.c %D%/result.h \
	%D%/rotate.c \
	%D%/scale.c %D%/scale.h \
	%D%/show.c %D%/show.h \
	%D%/update.c
