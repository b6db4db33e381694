operations_sources += \
	%D%/model_files.c \
	%D%/packing.c %D%/packing.h \
	%D%/private_files.c \
	%D%/secret_forms.c %D%/secret_forms.h \
	%D%/sources.c
