server_sources += %D%/bits.h %D%/checksum.c %D%/columns.c %D%/columns.h \
	%D%/facets.c %D%/facets.h %D%/folder.c %D%/folder.h %D%/places.c %D%/processor.h %D%/section.h %D%/segment.c \
	%D%/segment.h %D%/sink.c %D%/sink.h
