server_sources += %D%/baseline.c %D%/best.c %D%/best.h %D%/by_both.c %D%/by_both.h \
	%D%/by_text.c %D%/by_text.h %D%/by_vector.c %D%/by_vector.h %D%/comparison.c %D%/comparison.h %D%/context.c \
	%D%/context.h %D%/corrections.c %D%/corrections.h \
	%D%/matches.c %D%/matches.h %D%/probe.c %D%/probe_queue.h %D%/search.c %D%/search.h %D%/shortlist.c \
	%D%/shortlist.h %D%/text_bounds.c %D%/text_query.c %D%/text_score.c \
	%D%/text_score.h %D%/text_kernels.c %D%/text_kernels.h %D%/view.c %D%/view.h \
	%D%/phrases.c %D%/phrases.h %D%/variants.c
server_sources += %D%/cursors.c %D%/cursors.h %D%/paging.c %D%/paging.h
