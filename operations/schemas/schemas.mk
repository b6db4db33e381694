# The JSON Schemas of the configuration, and of what plugins answer. The library carries them as strings.
operations_schemas = \
	%D%/answers.json \
	%D%/choices.json \
	%D%/config.json \
	%D%/enter.json \
	%D%/exec.json \
	%D%/resources.json \
	%D%/spec.json
