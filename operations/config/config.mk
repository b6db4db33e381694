operations_sources += \
	%D%/assignment.c \
	%D%/care_keys.c %D%/care_keys.h \
	%D%/check.c \
	%D%/combine.c \
	%D%/config.c %D%/config.h \
	%D%/environments.c \
	%D%/foreign.c \
	%D%/key_path.c \
	%D%/lines.c \
	%D%/locate.c \
	%D%/parse.c \
	%D%/resolve.c \
	%D%/rules.c %D%/rules.h \
	%D%/scalar.c %D%/scalar.h \
	%D%/secrets.c \
	%D%/surrogates.c \
	%D%/write.c
