core_sources += \
	core/api/action.c \
	core/api/backup.c \
	core/api/backup_open.c \
	core/api/care.c \
	core/api/defragment.c \
	core/api/deploy.c \
	core/api/exec.c \
	core/api/export.c core/api/export.h \
	core/api/heal.c \
	core/api/manage.c \
	core/api/outcome.c core/api/outcome.h \
	core/api/releases.c \
	core/api/restart.c \
	core/api/restore.c \
	core/api/result.c core/api/result.h \
	core/api/rotate.c \
	core/api/scale.c core/api/scale.h \
	core/api/show.c core/api/show.h \
	core/api/update.c
