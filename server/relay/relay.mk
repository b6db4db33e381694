server_sources += %D%/relay.c %D%/relay.h %D%/lookout.c %D%/lookout.h %D%/refusal.c
