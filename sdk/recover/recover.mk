operations_sources += sdk/recover/recover.c
