core_sources += \
	%D%/clean.c \
	%D%/configs.c \
	%D%/copy.c \
	%D%/database.c %D%/database.h \
	%D%/deployments.c \
	%D%/files.c \
	%D%/history.c \
	%D%/journal.c \
	%D%/leases.c \
	%D%/lineages.c \
	%D%/members.h \
	%D%/resource.h \
	%D%/memo.c %D%/memo.h \
	%D%/releases.c \
	%D%/replica.c %D%/replica.h \
	%D%/room.c \
	%D%/seal.c %D%/seal.h \
	%D%/store.h
