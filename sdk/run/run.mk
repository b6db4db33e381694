operations_sources += sdk/run/run.c
