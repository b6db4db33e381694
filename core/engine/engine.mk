core_sources += \
	%D%/adopt.c %D%/adopt.h \
	%D%/drift.c %D%/drift.h \
	%D%/effect.c %D%/effect.h \
	%D%/engine.c %D%/engine.h \
	%D%/executor.c %D%/executor.h \
	%D%/graph.c %D%/graph.h \
	%D%/job.c \
	%D%/losses.c \
	%D%/plan.c %D%/plan.h \
	%D%/plan_diff.c %D%/plan_diff.h \
	%D%/plan_order.c %D%/plan_order.h \
	%D%/planner.h \
	%D%/reference.c \
	%D%/refresh.c \
	%D%/unplanned.c
