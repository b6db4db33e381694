operations_sources += \
	%D%/after_failure.c %D%/after_failure.h \
	%D%/backup_data.c \
	%D%/backup_lineage.c \
	%D%/backup_output.c %D%/backup_output.h \
	%D%/backup_room.c \
	%D%/backup_secrets.c %D%/backup_secrets.h \
	%D%/backup_tokens.c %D%/backup_tokens.h \
	%D%/hooks.c %D%/hooks.h \
	%D%/node_data.c %D%/node_data.h \
	%D%/offsite.h \
	%D%/offsite_download.c \
	%D%/offsite_object.c %D%/offsite_object.h \
	%D%/offsite_passphrase.c \
	%D%/offsite_upload.c \
	%D%/restore.c %D%/restore.h \
	%D%/restore_files.c \
	%D%/restore_live.c \
	%D%/restore_record.c %D%/restore_record.h \
	%D%/surroundings.c %D%/surroundings.h
