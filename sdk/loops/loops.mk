operations_sources += \
	sdk/loops/autoscale.c \
	sdk/loops/wait.c
