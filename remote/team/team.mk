operations_sources += \
	remote/team/keeper.c \
	remote/team/machine.c \
	remote/team/version.c
