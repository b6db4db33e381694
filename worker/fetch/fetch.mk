worker_sources += %D%/fetch.h %D%/reach.h
