agent_sources += %D%/duties.h
agent_sources += %D%/certificates.c %D%/defragment.c %D%/defragment.h %D%/scaling.c
