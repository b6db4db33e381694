operations_sources += \
	%D%/assignment.c \
	%D%/care_keys.c %D%/care_keys.h \
	%D%/check.c \
	%D%/combine.c \
	%D%/config.c %D%/config.h \
	%D%/dotenv.c %D%/dotenv.h \
	%D%/environments.c \
	%D%/foreign.c \
	%D%/key_path.c \
	%D%/lines.c \
	%D%/locate.c \
	%D%/notation.c %D%/notation.h \
	%D%/parse.c \
	%D%/resolve.c \
	%D%/rules.c %D%/rules.h \
	%D%/scalar.c %D%/scalar.h \
	%D%/secrets.c \
	%D%/secrets_file.c \
	%D%/surrogates.c \
	%D%/write.c
