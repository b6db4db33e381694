operations_sources += \
	%D%/backups.c \
	%D%/cached.c \
	%D%/forget.c \
	%D%/hold.c \
	%D%/join.c \
	%D%/move.c \
	%D%/rekey.c \
	%D%/restorable.c \
	%D%/verb.c %D%/verb.h
