operations_sources += \
	%D%/keeper.c \
	%D%/machine.c \
	%D%/sharing.h \
	%D%/version.c
