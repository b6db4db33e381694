agent_sources += %D%/duties.h
