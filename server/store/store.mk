server_sources += %D%/changing.c %D%/database.c %D%/database.h %D%/embeddings.c \
	%D%/files.c %D%/files.h %D%/freeze.c %D%/gaps.c %D%/grid.c \
	%D%/history.c %D%/inside.h %D%/private.h %D%/readers.c %D%/reading.c %D%/room.c \
	%D%/rows.c %D%/rows.h %D%/schema.c %D%/select.c %D%/select.h %D%/snapshot.c \
	%D%/store.c %D%/store.h %D%/writer.c %D%/manifests.c
server_sources += %D%/checker.c %D%/mapping.c %D%/mapping.h %D%/pages.c %D%/shrink.c
