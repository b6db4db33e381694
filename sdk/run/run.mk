core_sources += sdk/run/run.c
