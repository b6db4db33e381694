core_sources += \
	%D%/address.c %D%/address.h \
	%D%/format.c \
	%D%/protocol.c %D%/protocol.h \
	%D%/schema.h \
	%D%/schema_alternatives.c \
	%D%/schema_bundles.c \
	%D%/schema_check.c \
	%D%/schema_checker.h \
	%D%/schema_compile.c \
	%D%/schema_compiler.h \
	%D%/schema_containers.c \
	%D%/schema_keywords.c \
	%D%/schema_node.c %D%/schema_node.h \
	%D%/schema_problem.c %D%/schema_problem.h \
	%D%/schema_report.c \
	%D%/schema_secrets.c \
	%D%/schema_types.c
