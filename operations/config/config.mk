operations_sources += \
	%D%/assignment.c \
	%D%/care_keys.c %D%/care_keys.h \
	%D%/check.c \
	%D%/combine.c \
	%D%/config.c %D%/config.h \
	%D%/environments.c %D%/environments.h \
	%D%/foreign.c \
	%D%/key_path.c %D%/key_path.h \
	%D%/lines.c \
	%D%/locate.c \
	%D%/parse.c \
	%D%/resolve.c %D%/resolve.h \
	%D%/scalar.c %D%/scalar.h \
	%D%/secrets.c \
	%D%/surrogates.c %D%/surrogates.h \
	%D%/write.c
