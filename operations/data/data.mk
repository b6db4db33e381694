operations_sources += \
	%D%/data_disks.c %D%/data_disks.h \
	%D%/marker.c \
	%D%/data_check.c %D%/data_check.h \
	%D%/words.c
