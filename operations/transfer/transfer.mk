operations_sources += \
	%D%/compatibility.c \
	%D%/convert.c \
	%D%/converter.c %D%/converter.h \
	%D%/losses.c \
	%D%/places.c %D%/places.h \
	%D%/recount.c \
	%D%/tokens.c \
	%D%/transfer.h
