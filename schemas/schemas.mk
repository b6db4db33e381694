# The JSON Schemas of the configuration, and of what plugins answer. The library carries them as strings (core/core.mk).
core_schemas = \
	schemas/actions.json \
	schemas/choices.json \
	schemas/config.json \
	schemas/enter.json \
	schemas/exec.json \
	schemas/provider-description.json \
	schemas/resources.json \
	schemas/spec.json \
	schemas/topology-description.json
