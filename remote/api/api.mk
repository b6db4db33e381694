operations_sources += \
	remote/api/forget.c \
	remote/api/hold.c remote/api/hold.h \
	remote/api/join.c \
	remote/api/move.c \
	remote/api/rekey.c \
	remote/api/verb.c remote/api/verb.h
