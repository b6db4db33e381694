server_sources += %D%/allowance.c %D%/allowance.h %D%/budget.c %D%/budget.h %D%/limit.c
