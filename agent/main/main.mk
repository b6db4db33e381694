agent_main_sources =
agent_main_sources += %D%/main.c
agent_main_sources += %D%/options.c
agent_main_sources += %D%/options.h
