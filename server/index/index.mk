server_sources += %D%/array.h %D%/bits.h %D%/builder.c %D%/builder.h %D%/centres.c %D%/centres.h \
	%D%/checksum.c %D%/checksum.h %D%/clusters.c %D%/clusters.h %D%/codes.c %D%/codes.h %D%/columns.c \
	%D%/columns.h %D%/dictionary.c %D%/dictionary.h %D%/facets.c %D%/facets.h %D%/folder.c %D%/folder.h \
	%D%/grades.c %D%/grades.h \
	%D%/index.c %D%/index.h %D%/inverted.c %D%/inverted.h %D%/journal.c %D%/journal.h %D%/keepers.c %D%/kernels.c \
	%D%/kernels.h %D%/manifest.c %D%/manifest.h %D%/mapping.c %D%/mapping.h %D%/merge.c %D%/merge.h %D%/policy.c \
	%D%/policy.h %D%/postings.c %D%/postings.h %D%/private.h %D%/refresh.c %D%/refresh.h %D%/saving.c \
	%D%/section.h %D%/segment.c %D%/segment.h %D%/settings.h %D%/shape.h %D%/signs.c %D%/signs.h %D%/sink.c \
	%D%/sink.h %D%/snapshot.c %D%/snapshot.h %D%/space.c %D%/stamps.c %D%/stamps.h %D%/upkeep.c %D%/vectors.c \
	%D%/vectors.h %D%/workshop.c %D%/workshop.h
