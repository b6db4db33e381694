agent_sources += \
	%D%/backup.c %D%/backups.h \
	%D%/command.c %D%/command.h \
	%D%/copy.c \
	%D%/directory.c %D%/directory.h \
	%D%/maker.c %D%/maker.h \
	%D%/overdue.c \
	%D%/proof.c \
	%D%/replica.c %D%/replica.h \
	%D%/report.c \
	%D%/sandbox.c \
	%D%/series.c %D%/series.h \
	%D%/slots.c \
	%D%/stall.c \
	%D%/thinning.c
