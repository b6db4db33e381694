server_sources += %D%/changing.c %D%/database.c %D%/database.h %D%/embeddings.c %D%/embeddings.h \
	%D%/files.c %D%/files.h %D%/freeze.c %D%/freeze.h %D%/gaps.c %D%/gaps.h %D%/grid.c %D%/grid.h \
	%D%/history.c %D%/history.h %D%/inside.h %D%/private.h %D%/readers.c %D%/reading.c %D%/room.c \
	%D%/room.h %D%/rows.c %D%/rows.h %D%/schema.c %D%/schema.h %D%/select.c %D%/select.h %D%/snapshot.c \
	%D%/store.c %D%/store.h %D%/writer.c %D%/writer.h %D%/manifests.c %D%/manifests.h
server_sources += %D%/checker.c %D%/checker.h
