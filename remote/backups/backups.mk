operations_sources += \
	remote/backups/calls.c \
	remote/backups/download.c \
	remote/backups/object.c remote/backups/object.h \
	remote/backups/passphrase.c remote/backups/passphrase.h \
	remote/backups/upload.c
