core_sources += \
	core/api/action.c \
	core/api/alerts.c \
	core/api/audit.c \
	core/api/backup.c \
	core/api/backup_open.c \
	core/api/care.c \
	core/api/defragment.c \
	core/api/deploy.c \
	core/api/doctor.c \
	core/api/environment.c \
	core/api/exec.c \
	core/api/export.c core/api/export.h \
	core/api/heal.c \
	core/api/manage.c \
	core/api/metrics.c core/api/metrics.h \
	core/api/outcome.c core/api/outcome.h \
	core/api/recover.c \
	core/api/releases.c \
	core/api/restart.c \
	core/api/restore.c \
	core/api/result.c core/api/result.h \
	core/api/rotate.c \
	core/api/scale.c core/api/scale.h \
	core/api/services.c \
	core/api/show.c core/api/show.h \
	core/api/update.c
