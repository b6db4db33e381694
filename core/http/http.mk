core_sources += core/http/curl.c core/http/curl.h core/http/date.c core/http/date.h core/http/http.c core/http/http.h core/http/observer.h \
	core/http/sockets.c core/http/sockets.h core/http/transfer.c core/http/transfer.h
