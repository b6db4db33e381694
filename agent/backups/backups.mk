agent_sources += %D%/backups.h
