# What the parser makes of a text: the tree as JSON, or the error. Read by tests/unit/operations/config/test_parse.c.
cases:
  - name: 'scalars of YAML 1.2'
    text: |
      a: true
      b: True
      c: FALSE
      d: null
      e: ~
      f:
      g: Null
    expect:
      - '{"a":true,"b":true,"c":false,"d":null,"e":null,"f":null,"g":null}'
  - name: 'yes, no, on and off are text'
    text: |
      a: yes
      b: No
      c: on
      d: OFF
      e: y
    expect:
      - '{"a":"yes","b":"No","c":"on","d":"OFF","e":"y"}'
  - name: 'whole numbers'
    text: |
      a: 0
      b: -7
      c: +7
      d: 0x1F
      e: 0o17
      f: 010
      g: 9223372036854775807
    expect:
      - '{"a":0,"b":-7,"c":7,"d":31,"e":15,"f":10,"g":9223372036854775807}'
  - name: 'numbers with a fraction'
    text: |
      a: 0.1
      b: -1.50
      c: .5
      d: 1.
      e: 1e3
      f: 6.02E+23
    expect:
      - '{"a":0.1,"b":-1.5,"c":0.5,"d":1.0,"e":1000.0,"f":6.02e+23}'
  - name: 'no numbers'
    text: |
      a: 1_000
      b: 0b11
      c: 12:30
      d: 1.2.3
      e: 0x
      f: 1e
      g: '5'
      h: "0.5"
      i: 10.0.0.0/16
      j: 2024-02-25
      k: '-'
      l: -.
      m: +
    expect:
      - '{"a":"1_000","b":"0b11","c":"12:30","d":"1.2.3","e":"0x","f":"1e","g":"5","h":"0.5","i":"10.0.0.0/16","j":"2024-02-25","k":"-","l":"-.","m":"+"}'
  - name: 'text in several lines'
    text: |
      a: |
        one
        two
      b: >-
        one
        two
    expect:
      - '{"a":"one\ntwo\n","b":"one two"}'
  - name: 'flow style'
    text: "a: {b: [1, two, {c: 3}]}\n"
    expect:
      - '{"a":{"b":[1,"two",{"c":3}]}}'
  - name: 'comments'
    text: |
      # first
      a: 1 # one
      # last
    expect:
      - '{"a":1}'
  - name: 'keys are text'
    text: |
      1: a
      true: b
      null: c
      1.50: d
    expect:
      - '{"1":"a","true":"b","null":"c","1.50":"d"}'
  - name: 'a document marker'
    text: |
      ---
      a: 1
      ...
    expect:
      - '{"a":1}'
  - name: 'a directive'
    text: |
      %YAML 1.2
      ---
      a: 1
    expect:
      - '{"a":1}'
  - name: 'an alias'
    text: |
      a: &x {b: 1}
      c: *x
      d: [*x, *x]
    expect:
      - '{"a":{"b":1},"c":{"b":1},"d":[{"b":1},{"b":1}]}'
  - name: 'an anchor used anew'
    text: |
      a: &x 1
      b: *x
      c: &x 2
      d: *x
    expect:
      - '{"a":1,"b":1,"c":2,"d":2}'
  - name: 'an anchored null'
    text: |
      a: &x
      b: *x
    expect:
      - '{"a":null,"b":null}'
  - name: 'byte order mark'
    text: "\ufeffa: 1\n"
    expect:
      - '{"a":1}'
  - name: 'not ASCII'
    text: "name: größe\n"
    expect:
      - '{"name":"größe"}'
  - name: 'JSON'
    text: "{\"a\": [1, 2.5, \"x\", true, false, null], \"b\": {}}"
    expect:
      - '{"a":[1,2.5,"x",true,false,null],"b":{}}'
  - name: 'JSON with tabs'
    text: "{\n\t\"a\": {\n\t\t\"b\": 1\n\t}\n}\n"
    expect:
      - '{"a":{"b":1}}'
  - name: 'JSON without spaces'
    text: "{\"a\":{\"b\":[1,2],\"c\":\"d\"},\"e\":-1.5e3}"
    expect:
      - '{"a":{"b":[1,2],"c":"d"},"e":-1500.0}'
  - name: 'JSON: escapes'
    text: "{\"a\": \"\\\"\\\\\\/\\b\\f\\n\\r\\tA\\u00e9\"}"
    expect:
      - '{"a":"\"\\/\b\f\n\r\tAé"}'
  - name: 'JSON: two escapes for one character'
    text: "{\"a\": \"\\ud83d\\ude00\", \"b\": \"\\\\ud83d\\\\ude00\"}"
    expect:
      - '{"a":"😀","b":"\\ud83d\\ude00"}'
  - name: 'JSON: an escaped key'
    text: "{\"\\u0061\": 1}"
    expect:
      - '{"a":1}'
  - name: 'a key given twice'
    text: |
      a: 1
      b: 2
      a: 3
    expect:
      - 'file:3:1: the key `a` is given twice'
      - '  the key is first given on line 1'
  - name: 'a key given twice, deep inside'
    text: |
      network:
        cidr: 10.0.0.0/16
        nat: true
        cidr: 10.1.0.0/16
    expect:
      - 'file:4:3: the key `cidr` is given twice'
      - '  the key is first given on line 2'
  - name: 'JSON: a key given twice'
    text: "{\"a\": 1,\n \"a\": 2}"
    expect:
      - 'file:2:2: the key `a` is given twice'
      - '  the key is first given on line 1'
  - name: 'JSON: a key given twice, once escaped'
    text: "{\"a\": 1,\n \"\\u0061\": 2}"
    expect:
      - 'file:2:2: the key `a` is given twice'
      - '  the key is first given on line 1'
  - name: 'a tab'
    text: "a:\n\tb: 1\n"
    expect:
      - 'file:2:1: this line is indented with a tab'
      - '  indent YAML with spaces'
  - name: 'a tab, after spaces'
    text: "a:\n  b: 1\n  \tc: 2\n"
    expect:
      - 'file:3:3: this line is indented with a tab'
      - '  indent YAML with spaces'
  - name: 'wrong indentation'
    text: |
      a:
          b: 1
        c: 2
    expect:
      - 'file:3:3: did not find expected key (while parsing a block mapping that began on line 1)'
      - '  all keys of a mapping must have the same indentation'
  - name: 'a missing colon'
    text: |
      a: 1
      b
      c: 2
    expect:
      - 'file:3:1: could not find expected '':'' (while scanning a simple key that began on line 2)'
      - '  each line of a mapping must have the form "key: value"'
  - name: 'a missing space'
    text: |
      a:1
      b: 2
    expect:
      - 'file:1:1: expected a mapping of keys to values ("key: value"), found plain text'
  - name: 'a no-break space behind every colon'
    text: "a:\u00a01\nb:\u00a02\n"
    expect:
      - 'file:1:1: the colon or the space after "a" is not a plain ASCII character, so YAML reads the line as text'
      - '  if a is a key, type an ordinary colon and space after it; if the whole value is text, put it in quotes'
  - name: 'a no-break space behind one colon'
    text: "a:\n  - b:\u00a02\n    c: 3\n"
    expect:
      - 'file:2:5: the colon or the space after "b" is not a plain ASCII character, so YAML reads the line as text'
      - '  if b is a key, type an ordinary colon and space after it; if the whole value is text, put it in quotes'
  - name: 'a colon too many'
    text: "a: b: c\n"
    expect:
      - 'file:1:5: mapping values are not allowed in this context'
      - '  text that contains a colon followed by a space needs quotes'
  - name: 'an open bracket'
    text: |
      a: [1, 2
      b: 3
    expect:
      - 'file:2:2: did not find expected '','' or '']'' (while parsing a flow sequence that began on line 1)'
  - name: 'an open brace'
    text: "{\"a\": 1"
    expect:
      - 'file:2:1: did not find expected '','' or ''}'' (while parsing a flow mapping that began on line 1)'
  - name: 'an open quote'
    text: |
      a: "b
      c: 1
    expect:
      - 'file:3:1: found unexpected end of stream (while scanning a quoted scalar that began on line 1)'
      - '  a quotation mark is not closed'
  - name: 'a list for a mapping'
    text: |
      - a
      - b
    expect:
      - 'file:1:1: expected a mapping of keys to values ("key: value"), found a list'
  - name: 'text for a mapping'
    text: "just text\n"
    expect:
      - 'file:1:1: expected a mapping of keys to values ("key: value"), found plain text'
  - name: 'JSON: a list'
    text: "[1, 2]"
    expect:
      - 'file:1:1: expected a mapping of keys to values ("key: value"), found a list'
  - name: 'nothing'
    text: ""
    expect:
      - 'file: the configuration is empty'
  - name: 'only a comment'
    text: "# nothing\n"
    expect:
      - 'file: the configuration is empty'
  - name: 'only null'
    text: "null\n"
    expect:
      - 'file:1:1: expected a mapping of keys to values ("key: value"), found plain text'
  - name: 'two documents'
    text: |
      a: 1
      ---
      b: 2
    expect:
      - 'file:2:1: a second YAML document begins here; a configuration must be a single document'
  - name: 'a merge key'
    text: |
      base: &base {a: 1}
      b:
        <<: *base
        c: 2
    expect:
      - 'file:3:3: merge keys (<<) are not part of YAML 1.2'
      - '  write each key explicitly instead of merging keys with <<; you can still use &anchors and *aliases for whole values'
  - name: 'a merge key in quotes is a key'
    text: "\"<<\": 1\n"
    expect:
      - '{"<<":1}'
  - name: 'a tag'
    text: "a: !!binary aGk=\n"
    expect:
      - 'file:1:4: YAML tags (!!binary) are not supported in a configuration'
      - '  remove the tag; put text that looks like a number in quotes'
  - name: 'a tag on a mapping'
    text: "a: !thing {b: 1}\n"
    expect:
      - 'file:1:4: YAML tags (!thing) are not supported in a configuration'
      - '  remove the tag; put text that looks like a number in quotes'
  - name: 'a tag on a list'
    text: "a: !!set [b]\n"
    expect:
      - 'file:1:4: YAML tags (!!set) are not supported in a configuration'
      - '  remove the tag; put text that looks like a number in quotes'
  - name: 'a tag on a key'
    text: "!!str a: 1\n"
    expect:
      - 'file:1:1: YAML tags (!!str) are not supported in a configuration'
      - '  remove the tag; put text that looks like a number in quotes'
  - name: 'an unknown alias'
    text: "a: *nothing\n"
    expect:
      - 'file:1:4: the alias *nothing is undefined: no earlier value has the anchor &nothing'
      - '  text that begins with * needs quotes'
  - name: 'a star that is text'
    text: "a: *.example.org\n"
    expect:
      - 'file:1:5: did not find expected alphabetic or numeric character'
      - '  text that begins with * or & needs quotes'
  - name: 'an alias of itself'
    text: "a: &x [1, *x]\n"
    expect:
      - 'file:1:11: the alias *x is undefined: no earlier value has the anchor &x'
      - '  text that begins with * needs quotes'
  - name: 'a list as key'
    text: "[a, b]: 1\n"
    expect:
      - 'file:1:1: a key must be plain text'
  - name: 'an alias as key'
    text: |
      a: &x b
      *x : 1
    expect:
      - 'file:2:1: a key must be plain text'
  - name: 'too large a number'
    text: "a: 9223372036854775808\n"
    expect:
      - 'file:1:4: 9223372036854775808 is too large a number: it does not fit into 64 bits'
  - name: 'too large a number, hexadecimal'
    text: "a: 0xFFFFFFFFFFFFFFFFF\n"
    expect:
      - 'file:1:4: 0xFFFFFFFFFFFFFFFFF is too large a number: it does not fit into 64 bits'
  - name: 'too large a fraction'
    text: "a: 1e999\n"
    expect:
      - 'file:1:4: 1e999 is too large a number: it does not fit into 64 bits'
  - name: 'infinity'
    text: "a: .inf\n"
    expect:
      - 'file:1:4: .inf is not a finite number, so a configuration can''t contain it'
      - '  put the value in quotes if it is text'
  - name: 'not a number'
    text: "a: -.NaN\n"
    expect:
      - 'file:1:4: -.NaN is not a finite number, so a configuration can''t contain it'
      - '  put the value in quotes if it is text'
  - name: 'a NUL in text'
    text: "a: \"x\\0y\"\n"
    expect:
      - 'file:1:4: text can''t contain a NUL character'
  - name: 'a NUL in a key'
    text: "\"x\\0y\": 1\n"
    expect:
      - 'file:1:1: text can''t contain a NUL character'
  - name: 'a control character'
    text: "a: 1\nb: x\x07y\n"
    expect:
      - 'file:2:5: found a control character'
      - '  write the character as "\u0007", in double quotes'
  - name: 'JSON: half of two escapes'
    text: "{\"a\": \"\\ud83d\"}"
    expect:
      - 'file:1:10: found invalid Unicode character escape code'
  - name: 'an unknown escape'
    text: "a: \"\\q\"\n"
    expect:
      - 'file:1:5: found unknown escape character'
      - '  use single quotes: they treat a backslash as plain text'
  - name: 'an @ at the beginning'
    text: |
      a: 1
      b: @home
    expect:
      - 'file:2:4: found character that cannot start any token'
      - '  text that begins with @, ` or % needs quotes'
  - name: 'a per cent sign at the beginning'
    text: "a: %d/x\n"
    expect:
      - 'file:1:4: found character that cannot start any token'
      - '  text that begins with @, ` or % needs quotes'
  - name: 'a wrong directive'
    text: |
      %YAML 3.0
      ---
      a: 1
    expect:
      - 'file:1:1: found incompatible YAML document'
