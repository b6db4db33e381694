core_sources += \
	%D%/argument.c %D%/argument.h \
	%D%/backoff.c %D%/backoff.h \
	%D%/crypto.c %D%/crypto.h \
	%D%/error.c %D%/error.h \
	%D%/file.c %D%/file.h \
	%D%/file_lock.c %D%/file_lock.h \
	%D%/hint_options.c %D%/hint_options.h \
	%D%/hint_parts.c %D%/hint_parts.h \
	%D%/holder.c %D%/holder.h \
	%D%/json.c %D%/json.h \
	%D%/program_hint.c \
	%D%/secret.c %D%/secret.h \
	%D%/true_clock.c %D%/true_clock.h \
	%D%/user.c %D%/user.h
