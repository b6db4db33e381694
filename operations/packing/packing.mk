operations_sources += \
	%D%/git_commit.c \
	%D%/model_files.c \
	%D%/packing.c %D%/packing.h \
	%D%/private_files.c \
	%D%/secret_entries.c \
	%D%/sources.c
