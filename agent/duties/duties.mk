agent_sources += %D%/alerts.c
agent_sources += %D%/certificates.c %D%/defragment.c %D%/defragment.h %D%/scaling.c
agent_sources += %D%/condition.c
agent_sources += %D%/condition.h
agent_sources += %D%/disk.c
agent_sources += %D%/duties.h
agent_sources += %D%/health.c
