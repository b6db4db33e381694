core_sources += sdk/recover/recover.c
