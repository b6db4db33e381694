agent_sources += %D%/incidents.c
agent_sources += %D%/incidents.h
