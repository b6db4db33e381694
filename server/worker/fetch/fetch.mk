worker_sources += %D%/address.c %D%/fetch.c %D%/fetch.h %D%/pool.c %D%/reach.c %D%/reach.h \
	%D%/transfer.c %D%/transfer.h %D%/url.c
