server_sources += %D%/builder.c %D%/cache.c %D%/figures.h %D%/index.c %D%/index.h %D%/journal.c \
	%D%/threads.c %D%/manifest.c %D%/merge.c %D%/merge.h %D%/policy.c %D%/private.h \
	%D%/refresh.c %D%/refresh.h %D%/saving.c %D%/settings.h %D%/snapshot.c %D%/snapshot.h %D%/space.c %D%/upkeep.c \
	%D%/segment_factory.c %D%/segment_factory.h

include server/index/segment/segment.mk
include server/index/text/text.mk
include server/index/vectors/vectors.mk
