#!/bin/sh
# action.sh - memories action: arguments, secrets, failures, and what becomes of an action that is interrupted
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/agent.sh"

export ACTING="$test_dir/acting"
mkdir -m 700 "$ACTING"
MEMORIES_PLUGIN_PATH=$ACTING:$MEMORIES_PLUGIN_PATH
escape=$(printf '\033')

build() {
    # shellcheck disable=SC2046 # lists of options
    ${CC:-cc} -shared -fPIC "$@" "$srcdir/tests/end_to_end/commands/topology-acting.c" \
        $(pkg-config --cflags --libs json-c) -o "$ACTING/topology-acting.so"
}
describe() { printf '{"version": 1, "actions": %s}' "$1" >"$ACTING/description"; }
has_status() { memories list --json | finds "\"status\":\"$1\""; }
last_event_is() { contains "$(memories events one | matching '  action ' | tail -n 1)" "action switch: $1"; }
offers() { memories __complete action one "$@" | cut -f 1 | xargs; }
# begin - $command is in the middle of the action
begin() {
    touch "$ACTING/hold"
    : >"$ACTING/requests"
    memories action one switch to=b --secret word="$test_dir/word" >/dev/null 2>&1 &
    command=$!
    wait_until 60 test -s "$ACTING/requests"
}
# interrupt SIGNAL CODE
interrupt() {
    kill -"$1" "$command"
    ended=0
    wait "$command" || ended=$?
    equal "$ended" "$2"
    rm "$ACTING/hold"
    has_status interrupted
}
crash() {
    begin
    interrupt KILL 137
}

actions='{"bare": {},
  "echo": {"summary": "repeats\u001b[2J", "changes": false, "schema": {"properties": {
    "text": {"type": "string"}, "count": {"type": "integer", "default": 3}, "loud": {"type": "boolean"},
    "list": {"type": "array"}, "mode": {"enum": ["fast", "safe", "a;b"]}}}},
  "switch": {"changes": true, "node_arguments": ["to"], "schema": {"required": ["to"], "properties": {
    "to": {"type": "string"}, "word": {"type": "string", "writeOnly": true, "maxLength": 9}}}}}'
describe "$actions"
build -I"$srcdir/include"
echo sesame >"$test_dir/word"
echo '{topology: acting, provider: local, config: {isolation: process}}' >"$test_dir/one.yaml"
expect 0 memories deploy "$test_dir/one.yaml" --name one

# ---- The list, and arguments ----

expect 0 memories action one
contains "$out" "bare (changes)"
contains "$out" "count=<integer> (default: 3)"
contains "$out" "to=<string> (required)"
printf %s "$out" | lacks "$escape"
equal "$(offers s)" switch
equal "$(offers switch '')" to=
equal "$(offers echo text=a mode=)" "mode=fast mode=safe"
equal "$(offers echo text = a mode = s)" safe
equal "$(offers echo loud =)" "true false"
equal "$(offers echo text=a count = 1 '')" "loud= list= mode="
equal "$(offers switch to=)" to=one
equal "$(offers switch --secret '')" word=
equal "$(offers switch --secret word=)" :files
equal "$(offers switch --secret word = a)" :files

# refused TEXT WORD...
refused() {
    reason=$1
    shift
    expect 2 memories action one "$@"
    contains "$err" "$reason"
    printf %s "$err" | lacks sesame
    test ! -e "$ACTING/requests"
}
refused 'did you mean "switch"' swich
refused 'did you mean' switch to=b wrod=sesame
refused 'did you mean' switch too=b
refused YAML echo 'list=[sesame'
refused 'name of an action' --secret word=-
refused missing switch
refused other bare other=1
refused echo.count echo count=many
refused switch.word switch to=b word=sesame-sesame
refused KEY=VALUE switch sesame
refused empty switch to=b --secret word=/dev/null
refused twice switch to=a to=b
for text in 007 true null '' '[a' 'a=b: c'; do
    expect 0 memories action one echo "text=$text" --json
    contains "$out" "\"result\":{\"text\":\"$text\",\"count\":3}"
done
expect 0 memories action one echo count=7 loud=true 'list=[a, 1]' --json --isolate acting
contains "$out" '{"count":7,"loud":true,"list":["a",1]}'
expect 0 memories action one echo "text=${escape}[2J"
printf %s "$out$err" | lacks "$escape"
expect 0 memories action one echo 'list=[{node: a, lag_s: 1}, {node: b}]'
equal "$out" "Count: 3
NODE  LAG S
a     1
b     -"
expect 0 memories action one echo 'list=[{"\e[2J": "\e[2J"}]'
printf %s "$out" | lacks "$escape"
expect 0 memories action one echo 'list=[{a: 1}, 2]'
contains "$out" 'List: {"a":1}, 2'
memories events one | lacks '  action '

# ---- A failure ends it. No text has the secret ----

touch "$ACTING/refuse"
with_input() { "$@" <"$test_dir/word"; }
expect 1 with_input memories action one switch to=b --secret word=- -v --trace-plugin acting
contains "$err" 'using ***'
contains "$err" '"slot":"act"'
printf %s "$err$(memories events one)" | lacks -e sesame -e "$escape"
contains "$err" "  acting-local-" # its hint
# A log has the lines of a text side by side.
expect 1 memories action one switch to=b word="$(printf 'a\n sesame')" --trace-plugin acting
printf %s "$err" | lacks sesame
last_event_is "failed by "
has_status running
rm "$ACTING/refuse"
expect 0 memories action one switch to=b --fault acting:act:1:transient
equal "$out" "To: b"
equal "$(matching ^switch "$ACTING/requests" | cut -d ' ' -f 2 | sort -u | wc -l)" 3

# ---- Killed and resumed, while nothing converges ----

touch "$ACTING/sick"
begin
last_event_is begun
expect 5 memories action one bare
expect 0 memories action one echo
interrupt KILL 137
find "$MEMORIES_STATE_DIR" -type f -exec cat {} + | lacks -a sesame
contains "$(memories action one --json)" '"pending":"switch"'
contains "$(memories status one)" "Pending Action: switch"
contains "$(memories show one)" "Pending Action: switch"
expect 1 memories action one bare
contains "$err" "memories resume"
expect 0 memories resume one --json
contains "$out" '"action_result":{"to":"b"}'
contains "$out" '"status":"degraded"'
equal "$(matching ^switch "$ACTING/requests" | sort -u | cut -d ' ' -f 3-)" '{ "to": "b", "word": "sesame" }'
last_event_is "done"

# It does not hide that other work has failed.
expect 1 memories restart one --timeout 1
expect 0 memories action one bare
contains "$err" "bare is done"
has_status failed
rm "$ACTING/sick"
expect 0 memories resume one

# ---- Other commands find it pending ----

begin
interrupt TERM 6
touch "$ACTING/hold"
expect 1 memories resume one --timeout 1
has_status interrupted
rm "$ACTING/hold"
expect 0 memories update one "$test_dir/one.yaml"
last_event_is "done"

crash
touch "$ACTING/refuse"
expect 0 memories restart one
contains "$err" "the interrupted action could not be completed"
has_status running
rm "$ACTING/refuse"

crash
expect 0 memories heal one --node one --allow-data-loss
last_event_is abandoned # with the data of the only node

crash
describe '{}'
expect 1 memories resume one
contains "$err" "no longer has the action switch"
has_status running
describe "$actions"

# An upgraded plugin gets only arguments that fit its schema.
crash
describe '{"switch": {"schema": {"properties": {"to": {}, "password": {}}}}}'
: >"$ACTING/requests"
expect 1 memories resume one
contains "$err" "no longer accepts the arguments of the action switch"
test ! -s "$ACTING/requests"
describe "$actions"
crash
describe '{"switch": {"schema": {"properties": {"to": {}, "word": {}, "mode": {"default": "safe"}}}}}'
expect 0 memories resume one
contains "$out" "Mode: safe"
describe "$actions"

# It waits while a node is down.
supervisor=$(pgrep -f "^memories-node $MEMORIES_STATE_DIR/")
kill "$supervisor"
is_down() { memories show one | finds 'node/one .* stopped'; }
wait_until 20 is_down
touch "$ACTING/hold"
expect 1 memories action one switch to=b --timeout 5
contains "$err" "one is not running; if the action needs that node, repair it with: memories heal"
rm "$ACTING/hold"
expect 0 memories resume one
last_event_is "done"

crash
agent_clock 600
# shellcheck disable=SC2119 # no options
agent_start
is_finished() { memories action one --json | lacks pending; }
wait_until 20 is_finished
agent_stop
last_event_is "done"

crash
expect 0 memories stop one
last_event_is abandoned
has_status stopped
expect 1 memories action one bare
contains "$err" "is stopped"
expect 0 memories start one
crash

# ---- Descriptions ----

# is_wrong ACTIONS TEXT
is_wrong() {
    describe "$1"
    expect 1 memories action one
    contains "$err" "$2"
}
is_wrong '{"x": {"schema": {"type": "text"}}}' "the plugin's description is invalid"
is_wrong '{"X y": {}}' description.actions
build -I"$srcdir/include" -DWITHOUT_ACT
is_wrong '{"x": {}}' 'not implement the callback "act"'

build -I"$srcdir/tests/abi/1.1" -DWITHOUT_ACT
describe '["of its own"]'
contains "$(memories action one --json)" '"actions":{}'
expect 0 memories delete one --yes
