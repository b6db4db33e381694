#!/bin/sh
# secrets_file.sh - --secrets-file and workload.secrets give an application many secrets, and the file stays here
. "${srcdir:-.}/tests/env.sh"
command -v jq >/dev/null || skip "jq is not installed"
mkdir "$test_dir/shop"
cd "$test_dir/shop"

cat >memories.yaml <<'END'
topology: standalone
provider: local
name: shop
config:
  update: {watch_s: 0}
  workload:
    directory: .
    secrets: [KEY, PEM]
    environment: {URL: "db://u:%{secret:PASSWORD:url}@h", MADE: "secret:made"}
    command: [sleep, "600"]
END
cat >production.txt <<'END'
# for production
export KEY='hush$1%a#'
PEM="hush one
hush two
"
PASSWORD = hush@/   # of the database
DEBUG=
PROMPT=$hush
END
variable() { memories run shop -- printenv "$1" </dev/null; }
shipped() { memories run shop -- ls -A </dev/null; }
# refused TEXT OPTION…
refused() {
    text=$1
    shift
    expect 3 memories deploy "$@"
    contains "$err" "$text"
    echo "$out$err" | lacks hush
}

echo "a listed secret is never invented"
expect 0 memories validate
refused 'secrets that have no value: KEY, PEM'
refused 'KEY is also set in workload.environment' --set workload.environment.KEY=plain
refused 'config.workload.secrets[0]' --set 'workload.secrets=[a-b]'

echo "one command stores them"
expect 0 memories deploy --secrets-file production.txt
contains "$err" 'does not use them: DEBUG, PROMPT'
contains "$err" 'get random values: made'
echo "$out$err" | lacks hush
equal "$(variable KEY)" 'hush$1%a#'
equal "$(variable PEM | tr '\n' '|')" 'hush one|hush two||'
equal "$(variable URL)" 'db://u:hush%40%2F@h'
equal "$(shipped)" ""
lacks -a 'hush two' "$MEMORIES_STATE_DIR"/memories.db*

echo "a later update needs no file, and does not ship it even after an edit"
echo 'NEW=hush' >>production.txt
echo code >app.txt
expect 0 memories deploy
equal "$(shipped) $(variable KEY)" 'app.txt hush$1%a#'

echo "an error names the line, and changes nothing"
releases=$(memories releases shop --json)
printf 'PEM=new\nKEY=hush$word\n' >../ambiguous.env
refused '../ambiguous.env:2: the value of KEY contains a $' --secrets-file ../ambiguous.env
printf 'PEM=new\nKEY=\n' >../empty.env
refused '../empty.env:2: the value of KEY is empty' --secrets-file ../empty.env
printf 'PEM=new\nhush\n' >../broken.env
refused '../broken.env:2: this line is not of the form' --secrets-file ../broken.env
echo 'OTHER=hush' >../other.env
refused 'uses none of the entries in the secrets file: OTHER' --secrets-file ../other.env
refused 'does not exist' --secrets-file KEY=hush
equal "$(memories releases shop --json)" "$releases"

echo "standard input changes some values, and ships no code; later files and --secret take precedence"
echo more >more.txt
echo third >../password
printf 'KEY=first\nPEM=first\nPASSWORD=first\n' >../first.env
printf 'PEM=sec#ond\r\n' | memories update --secrets-file ../first.env --secrets-file - --secret PASSWORD=../password 2>../said
equal "$(matching 'standard input:1: the value of PEM contains #' <../said | wc -l)" 1
equal "$(variable KEY) $(variable PEM) $(variable URL) $(shipped)" 'first sec#ond db://u:third@h app.txt'
