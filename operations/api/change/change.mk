operations_sources += \
	%D%/action.c \
	%D%/autoscale.c \
	%D%/backup.c \
	%D%/backup_open.c \
	%D%/defragment.c \
	%D%/deploy.c %D%/deploy.h \
	%D%/heal.c \
	%D%/maintenance.c \
	%D%/manage.c \
	%D%/migrate.c \
	%D%/recover.c \
	%D%/releases.c \
	%D%/restart.c \
	%D%/restore.c \
	%D%/rotate.c \
	%D%/scale.c %D%/scale.h \
	%D%/update.c
