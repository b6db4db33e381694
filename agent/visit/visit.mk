agent_sources += %D%/act.c
agent_sources += %D%/act.h
agent_sources += %D%/saved.c
agent_sources += %D%/saved.h
agent_sources += %D%/visit.c
agent_sources += %D%/visit.h
