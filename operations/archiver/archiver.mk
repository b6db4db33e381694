operations_sources += %D%/archiver.h %D%/moment.c %D%/service.c %D%/step.c %D%/step.h
operations_strings += node/archiver_steps.py.c
