# What the validator says: a schema, a value (its path is v), and the lines expected; no line where the value fits.
# Read by tests/unit/core/validator/test_schema.c.
messages:
  - name: 'type: number for a string'
    schema: {type: string}
    value: 5
    expect:
      - 'v: expected a string, found 5'
      - '  put the value in quotes: "5"'
  - name: 'type: truth value for a string'
    schema: {type: string}
    value: true
    expect:
      - 'v: expected a string, found true'
      - '  put the value in quotes: "true"'
  - name: 'type: string for a truth value'
    schema: {type: boolean}
    value: "yes"
    expect:
      - 'v: expected true or false, found "yes"'
      - '  write true without quotes'
  - name: 'type: string for a number'
    schema: {type: integer}
    value: "5"
    expect:
      - 'v: expected a whole number, found "5"'
      - '  write the number without quotes'
  - name: 'type: another string for a number'
    schema: {type: number}
    value: five
    expect:
      - 'v: expected a number, found "five"'
  - name: 'writeOnly: a number for a secret text'
    schema: {type: object, additionalProperties: {type: string}, writeOnly: true}
    value: {PASSWORD: 12345}
    expect:
      - 'v.PASSWORD: expected a string, found a number'
      - '  put the value in quotes'
  - name: 'writeOnly: a text that does not fit'
    schema: {type: string, pattern: '^[0-9]+$', maxLength: 3, writeOnly: true}
    value: hunter2
    expect:
      - 'v: must have at most 3 characters, found 7'
      - 'v: the value does not match ^[0-9]+$'
  - name: 'writeOnly: one text for a list of secrets'
    schema: {type: array, items: {type: array, prefixItems: [{type: string}], items: {type: string, writeOnly: true}}}
    value: createuser -p hunter2
    expect:
      - 'v: expected a list, found a string'
  - name: 'writeOnly: what stands beside a secret is told'
    schema: {type: object, properties: {a: {type: string, writeOnly: true}, b: {type: integer}}}
    value: {a: hunter2, b: x}
    expect:
      - 'v.b: expected a whole number, found "x"'
  - name: 'type: fraction for a whole number'
    schema: {type: integer}
    value: 1.5
    expect:
      - 'v: expected a whole number, found 1.5'
  - name: 'type: whole number with a point'
    schema: {type: integer}
    value: 2.0
    expect: []
  - name: 'type: nothing'
    schema: {type: string}
    value: null
    expect:
      - 'v: expected a string, found nothing (null)'
  - name: 'type: list for a mapping'
    schema: {type: object}
    value: [1]
    expect:
      - 'v: expected a mapping, found a list'
  - name: 'type: mapping for a list'
    schema: {type: array}
    value: {a: 1}
    expect:
      - 'v: expected a list, found a mapping'
  - name: 'type: empty mapping'
    schema: {type: array}
    value: {}
    expect:
      - 'v: expected a list, found an empty mapping'
  - name: 'type: one of several'
    schema: {type: [string, array, 'null']}
    value: 5
    expect:
      - 'v: expected a string, a list or null, found 5'
      - '  put the value in quotes: "5"'
  - name: 'type: number or integer is a number'
    schema: {type: [number, integer]}
    value: x
    expect:
      - 'v: expected a number, found "x"'
  - name: 'type: a long string is cut'
    schema: {type: integer}
    value: "öööööööööööööööööööööööööööööööööööööööööööööööööööööööööööööööööööööööööööööööö"
    expect:
      - 'v: expected a whole number, found "ööööööööööööööööööööööööööööö…"'
  - name: 'enum: one of three, a slip'
    schema: {enum: [tcp, udp, icmp]}
    value: tpc
    expect:
      - 'v: expected "tcp", "udp" or "icmp", found "tpc"'
      - '  did you mean "tcp"?'
  - name: 'enum: no slip'
    schema: {enum: [tcp, udp, icmp]}
    value: carrier pigeon
    expect:
      - 'v: expected "tcp", "udp" or "icmp", found "carrier pigeon"'
  - name: 'enum: mixed'
    schema: {enum: [1, auto, null, true]}
    value: 0
    expect:
      - 'v: expected 1, "auto", null or true, found 0'
  - name: 'enum: equal though written otherwise'
    schema: {enum: [1.0]}
    value: 1
    expect: []
  - name: 'const'
    schema: {const: raft}
    value: paxos
    expect:
      - 'v: expected "raft", found "paxos"'
  - name: 'minimum'
    schema: {minimum: 1}
    value: 0
    expect:
      - 'v: must be at least 1, found 0'
  - name: 'minimum: with what the author says'
    schema: {minimum: 1, description: Number of nodes, examples: [3]}
    value: 0
    expect:
      - 'v: must be at least 1, found 0'
      - '  Number of nodes; for example 3'
  - name: 'maximum: fraction'
    schema: {maximum: 0.5}
    value: 0.75
    expect:
      - 'v: must be at most 0.5, found 0.75'
  - name: 'maximum: beyond the exactness of double'
    schema: {maximum: 9007199254740992}
    value: 9007199254740993
    expect:
      - 'v: must be at most 9007199254740992, found 9007199254740993'
  - name: 'exclusiveMinimum'
    schema: {exclusiveMinimum: 0}
    value: 0
    expect:
      - 'v: must be greater than 0, found 0'
  - name: 'exclusiveMaximum'
    schema: {exclusiveMaximum: 10}
    value: 10.5
    expect:
      - 'v: must be less than 10, found 10.5'
  - name: 'multipleOf: whole'
    schema: {multipleOf: 5}
    value: 7
    expect:
      - 'v: must be a multiple of 5, found 7'
  - name: 'multipleOf: fraction'
    schema: {multipleOf: 0.0001}
    value: 0.00751
    expect:
      - 'v: must be a multiple of 0.0001, found 0.00751'
  - name: 'multipleOf: fraction that fits'
    schema: {multipleOf: 0.0001}
    value: 0.0075
    expect: []
  - name: 'minLength'
    schema: {minLength: 1}
    value: ""
    expect:
      - 'v: must have at least 1 character, found 0'
  - name: 'minLength: characters, not bytes'
    schema: {minLength: 2}
    value: "ö"
    expect:
      - 'v: must have at least 2 characters, found 1'
  - name: 'maxLength'
    schema: {maxLength: 3}
    value: abcd
    expect:
      - 'v: must have at most 3 characters, found 4'
  - name: 'maxLength: characters, not bytes'
    schema: {maxLength: 3}
    value: "äöü"
    expect: []
  - name: 'pattern: alone'
    schema: {pattern: '^[a-z]+$'}
    value: A1
    expect:
      - 'v: "A1" does not match ^[a-z]+$'
  - name: 'pattern: with a title'
    schema: {title: name of a node, pattern: '^[a-z]+$'}
    value: A1
    expect:
      - 'v: "A1" is not valid as the name of a node'
      - '  it must match ^[a-z]+$'
  - name: 'pattern: with all'
    schema: {title: name of a node, description: Lower-case letters, examples: [alpha], pattern: '^[a-z]+$'}
    value: A1
    expect:
      - 'v: "A1" is not valid as the name of a node'
      - '  Lower-case letters; for example "alpha"'
  - name: 'format: cidr, too many bits'
    schema: {format: cidr}
    value: 10.0.1.0/33
    expect:
      - 'v: "10.0.1.0/33" is not a CIDR block'
      - '  the prefix length after the slash must be 0 to 32'
  - name: 'format: cidr, no bits'
    schema: {format: cidr}
    value: 10.0.1.0
    expect:
      - 'v: "10.0.1.0" is not a CIDR block'
      - '  add a prefix length: 10.0.1.0/32 for this single address'
  - name: 'format: cidr, no bits, IPv6'
    schema: {format: cidr}
    value: "fd00::1"
    expect:
      - 'v: "fd00::1" is not a CIDR block'
      - '  add a prefix length: fd00::1/128 for this single address'
  - name: 'format: cidr, not the first address'
    schema: {format: cidr}
    value: 10.0.1.5/24
    expect:
      - 'v: "10.0.1.5/24" is not a CIDR block'
      - '  a CIDR must begin at the first address of its range: 10.0.1.0/24'
  - name: 'format: cidr, IPv6, not the first address'
    schema: {format: cidr}
    value: "fd00::1/64"
    expect:
      - 'v: "fd00::1/64" is not a CIDR block'
      - '  a CIDR must begin at the first address of its range: fd00::/64'
  - name: 'format: cidr, no address'
    schema: {format: cidr}
    value: everywhere
    expect:
      - 'v: "everywhere" is not a CIDR block'
      - '  a CIDR looks like 10.0.0.0/16'
  - name: 'format: cidr, leading zeros'
    schema: {format: cidr}
    value: 10.00.1.0/24
    expect:
      - 'v: "10.00.1.0/24" is not a CIDR block'
      - '  a CIDR looks like 10.0.0.0/16'
  - name: 'format: ipv4'
    schema: {format: ipv4}
    value: 10.0.0.256
    expect:
      - 'v: "10.0.0.256" is not an IPv4 address'
      - '  an IPv4 address looks like 10.0.0.1'
  - name: 'format: ipv6'
    schema: {format: ipv6}
    value: 10.0.0.1
    expect:
      - 'v: "10.0.0.1" is not an IPv6 address'
      - '  an IPv6 address looks like fd00::1'
  - name: 'format: hostname'
    schema: {format: hostname}
    value: -a.example
    expect:
      - 'v: "-a.example" is not a host name'
      - '  a host name looks like node1.example.org'
  - name: 'format: date-time'
    schema: {format: date-time}
    value: 2026-02-30T00:00:00Z
    expect:
      - 'v: "2026-02-30T00:00:00Z" is not a time'
      - '  a time looks like 2026-02-25T12:34:56Z'
  - name: 'format: port-range, too large'
    schema: {format: port-range}
    value: "65536"
    expect:
      - 'v: "65536" is not a port or a range of ports'
      - '  write "22" or "8000-8010"; ports go up to 65535'
  - name: 'format: port-range, descending'
    schema: {format: port-range}
    value: 8010-8000
    expect:
      - 'v: "8010-8000" is not a port or a range of ports'
      - '  the lower port comes first: "8000-8010"'
  - name: 'format: port-range'
    schema: {format: port-range}
    value: ssh
    expect:
      - 'v: "ssh" is not a port or a range of ports'
      - '  write "22" or "8000-8010"; ports go up to 65535'
  - name: 'format: says nothing about other types'
    schema: {format: cidr}
    value: 5
    expect: []
  - name: 'required'
    schema: {required: [id, zone]}
    value: {id: node1}
    expect:
      - 'v: the key `zone` is missing'
  - name: 'required: with what the author says'
    schema: {required: [id], properties: {id: {description: The node's name, examples: [node1]}}}
    value: {}
    expect:
      - 'v: the key `id` is missing'
      - '  The node''s name; for example "node1"'
  - name: 'additionalProperties: a slip'
    schema: {properties: {cidr: true, region: true}, additionalProperties: false}
    value: {cdir: x}
    expect:
      - 'v.cdir: `cdir` is not a known key'
      - '  did you mean `cidr`?'
  - name: 'additionalProperties: a capital letter'
    schema: {properties: {machine_type: true}, additionalProperties: false}
    value: {machineType: x}
    expect:
      - 'v.machineType: `machineType` is not a known key'
      - '  did you mean `machine_type`?'
  - name: 'additionalProperties: a hyphen'
    schema: {properties: {machine_type: true}, additionalProperties: false}
    value: {machine-type: x}
    expect:
      - 'v.machine-type: `machine-type` is not a known key'
      - '  did you mean `machine_type`?'
  - name: 'additionalProperties: no slip'
    schema: {properties: {cidr: true, region: true}, additionalProperties: false}
    value: {colour: x}
    expect:
      - 'v.colour: `colour` is not a known key'
      - '  known keys: `cidr`, `region`'
  - name: 'additionalProperties: none known'
    schema: {additionalProperties: false}
    value: {colour: x}
    expect:
      - 'v.colour: `colour` is not a known key'
      - '  no keys are allowed here'
  - name: 'additionalProperties: an odd key'
    schema: {properties: {a: true}, additionalProperties: false}
    value: {"a b.c": x}
    expect:
      - 'v["a b.c"]: `a b.c` is not a known key'
      - '  known keys: `a`'
  - name: 'additionalProperties: a schema'
    schema: {additionalProperties: {type: string}}
    value: {a: x, b: 2}
    expect:
      - 'v.b: expected a string, found 2'
      - '  put the value in quotes: "2"'
  - name: 'patternProperties'
    schema: {patternProperties: {'^x-': {type: string}}, additionalProperties: false}
    value: {x-a: 1, y: 2}
    expect:
      - 'v.x-a: expected a string, found 1'
      - '  put the value in quotes: "1"'
      - 'v.y: `y` is not a known key'
      - '  keys match ^x-'
  - name: 'unevaluatedProperties: names of the referred schema count'
    schema: {$ref: '#/$defs/machine', properties: {id: true}, unevaluatedProperties: false, $defs: {machine: {properties: {zone: true, machine_type: true}}}}
    value: {id: 1, zone: 2, machin_type: 3}
    expect:
      - 'v.machin_type: `machin_type` is not a known key'
      - '  did you mean `machine_type`?'
  - name: 'unevaluatedProperties: known keys of all'
    schema: {$ref: '#/$defs/machine', properties: {id: true}, unevaluatedProperties: false, $defs: {machine: {properties: {zone: true}}}}
    value: {colour: 3}
    expect:
      - 'v.colour: `colour` is not a known key'
      - '  known keys: `id`, `zone`'
  - name: 'propertyNames'
    schema: {propertyNames: {pattern: '^[a-z]+$'}}
    value: {A: 1}
    expect:
      - 'v.A: "A" does not match ^[a-z]+$'
  - name: 'minProperties'
    schema: {minProperties: 1}
    value: {}
    expect:
      - 'v: must have at least 1 key, found 0'
  - name: 'maxProperties'
    schema: {maxProperties: 1}
    value: {a: 1, b: 2}
    expect:
      - 'v: must have at most 1 key, found 2'
  - name: 'dependentRequired'
    schema: {dependentRequired: {a: [b]}}
    value: {a: 1}
    expect:
      - 'v: the key `b` is missing, but `a` requires it'
  - name: 'items'
    schema: {items: {type: object, required: [id]}}
    value: [{id: 1}, {}, 3]
    expect:
      - 'v[1]: the key `id` is missing'
      - 'v[2]: expected a mapping, found 3'
  - name: 'prefixItems'
    schema: {prefixItems: [{type: string}], items: false}
    value: [1, 2]
    expect:
      - 'v[0]: expected a string, found 1'
      - '  put the value in quotes: "1"'
      - 'v[1]: is not allowed here'
  - name: 'minItems'
    schema: {minItems: 3}
    value: [1, 2]
    expect:
      - 'v: must have at least 3 items, found 2'
  - name: 'maxItems'
    schema: {maxItems: 1}
    value: [1, 2]
    expect:
      - 'v: must have at most 1 item, found 2'
  - name: 'uniqueItems'
    schema: {uniqueItems: true}
    value: [a, b, a, a]
    expect:
      - 'v[2]: "a" is already in the list, at [0]'
      - 'v[3]: "a" is already in the list, at [0]'
  - name: 'uniqueItems: equal though written otherwise'
    schema: {uniqueItems: true}
    value: [{a: 1, b: [2]}, {b: [2.0], a: 1.0}]
    expect:
      - 'v[1]: a mapping is already in the list, at [0]'
  - name: 'uniqueItems: different'
    schema: {uniqueItems: true}
    value: [0, false, null, "", [], {}, "0"]
    expect: []
  - name: 'contains'
    schema: {contains: {const: x, title: item called x}}
    value: [1, 2]
    expect:
      - 'v: must have at least 1 item called x, found 0'
  - name: 'maxContains'
    schema: {contains: {const: x}, maxContains: 1}
    value: [x, x]
    expect:
      - 'v: must have at most 1 item of the required kind, found 2'
  - name: 'false'
    schema: {properties: {a: false}}
    value: {a: 1}
    expect:
      - 'v.a: is not allowed here'
  - name: 'not: const'
    schema: {not: {const: root}}
    value: root
    expect:
      - 'v: must not be "root"'
  - name: 'not: required'
    schema: {not: {required: [a]}}
    value: {a: 1}
    expect:
      - 'v: must not have the key `a`'
  - name: 'not: titled'
    schema: {not: {title: a reserved name, enum: [a, b]}}
    value: a
    expect:
      - 'v: must not be a reserved name'
  - name: 'not: other'
    schema: {not: {type: string}}
    value: a
    expect:
      - 'v: "a" is not allowed here'
  - name: 'anyOf: other kinds'
    schema: {anyOf: [{type: string}, {type: array}]}
    value: 5
    expect:
      - 'v: expected a string or a list, found 5'
      - '  put the value in quotes: "5"'
  - name: 'anyOf: kind or choices'
    schema: {anyOf: [{type: integer}, {enum: [auto, none]}]}
    value: autp
    expect:
      - 'v: expected a whole number or "auto" or "none", found "autp"'
      - '  did you mean "auto"?'
  - name: 'anyOf: the alternative of the right kind'
    schema: {anyOf: [{type: string, pattern: '^a'}, {type: integer, minimum: 1}]}
    value: 0
    expect:
      - 'v: must be at least 1, found 0'
  - name: 'anyOf: one thing is missing in each'
    schema: {anyOf: [{required: [a]}, {required: [b]}]}
    value: {}
    expect:
      - 'v: the key `a` is missing, or: the key `b` is missing'
  - name: 'anyOf: the alternative that the tag names'
    schema: {anyOf: [{properties: {kind: {const: file}, path: {type: string}, mode: {type: string}}, required: [kind]}, {properties: {kind: {const: link}, to: {type: string}}, required: [kind]}]}
    value: {kind: file, path: 1, mode: 2}
    expect:
      - 'v.path: expected a string, found 1'
      - '  put the value in quotes: "1"'
      - 'v.mode: expected a string, found 2'
      - '  put the value in quotes: "2"'
  - name: 'anyOf: the tag itself is wrong'
    schema: {anyOf: [{properties: {kind: {const: file}}, required: [kind]}, {properties: {kind: {const: link}}, required: [kind]}]}
    value: {kind: fil}
    expect:
      - 'v.kind: expected "file" or "link", found "fil"'
  - name: 'anyOf: fewest problems'
    schema: {anyOf: [{required: [a, b]}, {required: [a, c, d]}]}
    value: {}
    expect:
      - 'v: the key `a` is missing'
      - 'v: the key `b` is missing'
  - name: 'oneOf: more than one'
    schema: {oneOf: [{title: a short name, maxLength: 5}, {title: a lower-case name, pattern: '^[a-z]*$'}]}
    value: abc
    expect:
      - 'v: matches more than one of the allowed forms: a short name, a lower-case name'
      - '  the value must match exactly one form'
  - name: 'oneOf: none'
    schema: {oneOf: [{type: string}, {type: 'null'}]}
    value: 5
    expect:
      - 'v: expected a string or null, found 5'
      - '  put the value in quotes: "5"'
  - name: 'allOf: the same problem once'
    schema: {allOf: [{type: string}, {type: string}]}
    value: 5
    expect:
      - 'v: expected a string, found 5'
      - '  put the value in quotes: "5"'
  - name: 'allOf: both'
    schema: {allOf: [{minimum: 5}, {multipleOf: 2}]}
    value: 3
    expect:
      - 'v: must be at least 5, found 3'
      - 'v: must be a multiple of 2, found 3'
  - name: 'if, then'
    schema: {if: {properties: {type: {const: cpu}}, required: [type]}, then: {properties: {threshold: {maximum: 100}}}}
    value: {type: cpu, threshold: 120}
    expect:
      - 'v.threshold: must be at most 100, found 120'
  - name: 'if, else'
    schema: {if: {properties: {type: {const: cpu}}, required: [type]}, then: false, else: {required: [unit]}}
    value: {type: net}
    expect:
      - 'v: the key `unit` is missing'
  - name: 'recursive reference'
    schema: {properties: {child: {$ref: '#'}}, additionalProperties: false}
    value: {child: {child: {chlid: 1}}}
    expect:
      - 'v.child.child.chlid: `chlid` is not a known key'
      - '  did you mean `child`?'
  - name: 'a reference into another place'
    schema: {properties: {a: {type: integer}, b: {$ref: '#/properties/a'}}}
    value: {b: x}
    expect:
      - 'v.b: expected a whole number, found "x"'
  - name: 'a path with an odd key'
    schema: {additionalProperties: {additionalProperties: {type: string}}}
    value: {"10.0.0.1": {"": 5}}
    expect:
      - 'v["10.0.0.1"][""]: expected a string, found 5'
      - '  put the value in quotes: "5"'
  - name: 'all problems, in the order of the file'
    schema: {properties: {a: {type: string}, b: {minimum: 1}}, additionalProperties: false, required: [c]}
    value: {x: 1, b: 0, a: 2}
    expect:
      - 'v: the key `c` is missing'
      - 'v.x: `x` is not a known key'
      - '  known keys: `a`, `b`'
      - 'v.b: must be at least 1, found 0'
      - 'v.a: expected a string, found 2'
      - '  put the value in quotes: "2"'

# Schemas that are refused.
wrong_schemas:
  - name: 'unknown keyword, a slip'
    schema: {requird: [a]}
    expect:
      - '#: the schema is invalid: unknown keyword `requird`'
      - '  did you mean `required`?'
  - name: 'unknown keyword'
    schema: {colour: red}
    expect:
      - '#: the schema is invalid: unknown keyword `colour`'
      - '  docs/sdk/schema.md lists the keywords'
  - name: 'unknown keyword, deep inside'
    schema: {properties: {a: {items: {anyOf: [{typ: string}]}}}}
    expect:
      - '#/properties/a/items/anyOf/0: the schema is invalid: unknown keyword `typ`'
      - '  did you mean `type`?'
  - name: 'unknown keyword in an unused definition'
    schema: {$defs: {unused: {typ: string}}}
    expect:
      - '#/$defs/unused: the schema is invalid: unknown keyword `typ`'
      - '  did you mean `type`?'
  - name: 'no schema'
    schema: 5
    expect:
      - '#: the schema is invalid: expected a schema, not 5'
  - name: 'nothing'
    schema: null
    expect:
      - '#: the schema is invalid: expected a schema, not null'
  - name: 'unknown type'
    schema: {type: text}
    expect:
      - '#/type: the schema is invalid: "text" is not a type'
  - name: 'type of no name'
    schema: {type: 5}
    expect:
      - '#/type: the schema is invalid: 5 is not a type'
  - name: 'no types'
    schema: {type: []}
    expect:
      - '#/type: the schema is invalid: `type` is an empty list'
  - name: 'enum: no list'
    schema: {enum: raft}
    expect:
      - '#/enum: the schema is invalid: `enum` needs a list of values'
  - name: 'enum: empty'
    schema: {enum: []}
    expect:
      - '#/enum: the schema is invalid: `enum` needs a list of values'
  - name: 'minimum: no number'
    schema: {minimum: one}
    expect:
      - '#/minimum: the schema is invalid: expected a number, not "one"'
  - name: 'multipleOf: zero'
    schema: {multipleOf: 0}
    expect:
      - '#/multipleOf: the schema is invalid: `multipleOf` must be greater than 0'
  - name: 'minLength: negative'
    schema: {minLength: -1}
    expect:
      - '#/minLength: the schema is invalid: expected a count, not -1'
  - name: 'minItems: fraction'
    schema: {minItems: 1.5}
    expect:
      - '#/minItems: the schema is invalid: expected a count, not 1.5'
  - name: 'pattern: no string'
    schema: {pattern: 5}
    expect:
      - '#/pattern: the schema is invalid: expected a string, not 5'
  - name: 'pattern: broken'
    schema: {pattern: '[a-z'}
    expect:
      - '#/pattern: the schema is invalid: "[a-z" is not a POSIX extended regular expression: Unmatched [, [^, [:, [., or [='
  - name: 'patternProperties: broken'
    schema: {patternProperties: {'(': true}}
    expect:
      - '#/patternProperties: the schema is invalid: "(" is not a POSIX extended regular expression: Unmatched ( or \('
  - name: 'format: unknown'
    schema: {format: email}
    expect:
      - '#/format: the schema is invalid: unknown format "email" (known: bundle, cidr, date-time, environment-variable, file-bundle, hostname, ipv4, ipv6, port-range, protocol)'
  - name: 'properties: no mapping'
    schema: {properties: [a]}
    expect:
      - '#/properties: the schema is invalid: expected a mapping of names to schemas'
  - name: 'required: no list'
    schema: {required: true}
    expect:
      - '#/required: the schema is invalid: expected a list of names, not true'
  - name: 'required: no names'
    schema: {required: [1]}
    expect:
      - '#/required: the schema is invalid: expected a list of names, not [ 1 ]'
  - name: 'dependentRequired: no lists'
    schema: {dependentRequired: {a: b}}
    expect:
      - '#/dependentRequired: the schema is invalid: expected a list of names, not "b"'
  - name: 'allOf: empty'
    schema: {allOf: []}
    expect:
      - '#/allOf: the schema is invalid: expected a list of schemas'
  - name: 'anyOf: no list'
    schema: {anyOf: {type: string}}
    expect:
      - '#/anyOf: the schema is invalid: expected a list of schemas'
  - name: 'uniqueItems: no truth value'
    schema: {uniqueItems: 1}
    expect:
      - '#/uniqueItems: the schema is invalid: expected true or false, not 1'
  - name: 'title: no string'
    schema: {title: 1}
    expect:
      - '#/title: the schema is invalid: expected a string, not 1'
  - name: 'examples: no list'
    schema: {examples: 1}
    expect:
      - '#/examples: the schema is invalid: `examples` must be a list'
  - name: '$ref: to nothing'
    schema: {$ref: '#/$defs/x'}
    expect:
      - '#: the schema is invalid: "#/$defs/x" refers to a definition that does not exist'
  - name: '$ref: to what is no schema'
    schema: {$ref: '#/title', title: x}
    expect:
      - '#/title: the schema is invalid: expected a schema, not "x"'
  - name: '$ref: to another document'
    schema: {$ref: 'https://example.org/x.json'}
    expect:
      - '#/$ref: the schema is invalid: "https://example.org/x.json" refers to another document; only references within the same document (#/…) are supported'
  - name: '$ref: to itself'
    schema: {$ref: '#'}
    expect:
      - '#: the schema is invalid: the schema''s references ($ref) are circular, or are nested more than 64 levels deep'
  - name: '$ref: to itself, the long way round'
    schema: {allOf: [{anyOf: [{$ref: '#'}]}]}
    expect:
      - '#: the schema is invalid: the schema''s references ($ref) are circular, or are nested more than 64 levels deep'
  - name: '$id below the top'
    schema: {properties: {a: {$id: x}}}
    expect:
      - '#/properties/a/$id: the schema is invalid: `$id` is only allowed at the top level'
  - name: '$defs: no mapping'
    schema: {$defs: []}
    expect:
      - '#/$defs: the schema is invalid: expected a mapping of names to schemas'
