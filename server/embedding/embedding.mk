server_sources += %D%/embedder.c %D%/embedder.h %D%/filler.c %D%/filler.h %D%/model.c
