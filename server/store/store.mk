server_sources += %D%/database.c %D%/database.h %D%/inside.h %D%/schema.c %D%/schema.h %D%/store.h \
	%D%/text_index.c %D%/text_index.h
