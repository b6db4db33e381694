server_sources += %D%/array.h %D%/backlog.c %D%/backlog.h \
	%D%/best.c %D%/best.h %D%/by_both.c %D%/by_both.h %D%/by_text.c %D%/by_text.h \
	%D%/by_vector.c %D%/by_vector.h %D%/codes.c %D%/codes.h %D%/dictionary.c %D%/dictionary.h %D%/facets.c \
	%D%/facets.h %D%/index.c %D%/index.h %D%/kernels.c %D%/kernels.h %D%/postings.c %D%/postings.h %D%/search.c \
	%D%/search.h %D%/spaces.c %D%/spaces.h %D%/vectors.c %D%/vectors.h %D%/view.c %D%/view.h %D%/context.c %D%/context.h
