server_sources += %D%/centres.c %D%/centres.h %D%/clusters.c %D%/clusters.h %D%/codes.c %D%/codes.h \
	%D%/kernels.c %D%/kernels.h %D%/signs.c %D%/signs.h %D%/vectors.c %D%/vectors.h
