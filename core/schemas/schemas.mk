# The JSON Schemas of what plugins say of themselves. The kernel carries them as strings.
core_schemas = \
	%D%/actions.json \
	%D%/provider-description.json \
	%D%/topology-description.json
