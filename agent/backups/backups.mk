agent_sources += \
	%D%/backup.c %D%/backups.h \
	%D%/command.c %D%/command.h \
	%D%/copy.c \
	%D%/directory.c %D%/directory.h \
	%D%/maker.c %D%/maker.h \
	%D%/overdue.c \
	%D%/proof.c \
	%D%/replica.c %D%/replica.h \
	%D%/report.c %D%/report.h \
	%D%/sandbox.c %D%/sandbox.h \
	%D%/series.c %D%/series.h \
	%D%/slots.c %D%/slots.h \
	%D%/stall.c %D%/stall.h \
	%D%/thinning.c %D%/thinning.h
