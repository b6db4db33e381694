agent_sources += %D%/board.c
agent_sources += %D%/board.h
agent_sources += %D%/jobs.c
agent_sources += %D%/jobs.h
agent_sources += %D%/lanes.c
agent_sources += %D%/lanes.h
agent_sources += %D%/schedule.c
agent_sources += %D%/schedule.h
