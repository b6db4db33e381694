core_sources += \
	core/config/address.c core/config/address.h \
	core/config/assignment.c \
	core/config/care_keys.c core/config/care_keys.h \
	core/config/check.c \
	core/config/combine.c \
	core/config/config.c core/config/config.h \
	core/config/environments.c core/config/environments.h \
	core/config/foreign.c \
	core/config/format.c core/config/format.h \
	core/config/key_path.c core/config/key_path.h \
	core/config/locate.c \
	core/config/parse.c \
	core/config/protocol.c core/config/protocol.h \
	core/config/resolve.c core/config/resolve.h \
	core/config/schema.h core/config/schema_checker.h core/config/schema_node.h \
	core/config/schema_alternatives.c core/config/schema_containers.c core/config/schema_report.c \
	core/config/schema_bundles.c core/config/schema_secrets.c core/config/schema_types.c \
	core/config/schema_check.c core/config/schema_compile.c core/config/schema_compiler.h \
	core/config/schema_keywords.c core/config/schema_node.c \
	core/config/schema_problem.c core/config/schema_problem.h \
	core/config/scalar.c core/config/scalar.h \
	core/config/secrets.c \
	core/config/surrogates.c core/config/surrogates.h \
	core/config/write.c
