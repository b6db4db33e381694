core_sources += \
	%D%/curl.c %D%/curl.h \
	%D%/exchange.c \
	%D%/http.c %D%/http.h \
	%D%/route.c \
	%D%/sockets.c \
	%D%/transfer.c %D%/transfer.h
