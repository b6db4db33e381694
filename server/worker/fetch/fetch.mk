worker_sources += %D%/address.c %D%/address.h %D%/fetch.c %D%/fetch.h %D%/pool.c %D%/pool.h %D%/reach.c %D%/reach.h \
	%D%/transfer.c %D%/transfer.h %D%/url.c %D%/url.h
