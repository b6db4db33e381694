#!/bin/sh
# init_rules.sh - what init makes of each project in init_cases.txt, and of directories that are large or odd
# shellcheck disable=SC2016 # for the node, or for no shell
. "${srcdir:-.}/tests/env.sh"
cases=$(cd "$srcdir" && pwd)/tests/end_to_end/commands/init_cases.txt

project() {
    echo "$1"
    mkdir -p "$test_dir/projects/$1"
    cd "$test_dir/projects/$1"
}

writes() {
    expect 0 memories init "$@"
    result="$(echo "$out" | sed '/^Decide before/,$s/^/decide /')
$(tr -d '"' <memories.yaml)
$([ ! -e .memoriesignore ] || sed 's/^/ignore /' .memoriesignore)"
    expect 0 memories --quiet validate memories.yaml
    rm -f memories.yaml .memoriesignore
}

# shellcheck disable=SC2086 # $text has several options
while read -r word text; do
    case $word in
    '' | '#') ;;
    '==') project "$text" ;;
    writes) writes $text ;;
    refuses)
        expect 3 memories init $text
        [ ! -e memories.yaml ]
        result=$err
        ;;
    +) contains "$result" "$text" ;;
    -) case $result in *"$text"*) fail "\"$text\" is in: $result" ;; esac ;;
    *)
        case $word in */*) mkdir -p "${word%/*}" ;; esac
        printf '%b\n' "$text" >>"$word"
        ;;
    esac
done <"$cases"

project large
echo '{"scripts": {"start": "node server.js"}, "dependencies": {"ms": "2"}}' >package.json
head -c 3000000 /dev/zero >package-lock.json
head -c 120000 /dev/zero | tr '\0' '(' >bundle.js
mkfifo fifo.js
echo fifo.js >.gitignore
ln -s . loop
mkdir -p node_modules/other
echo 'server.listen(3000)' >node_modules/other/index.js
writes
contains "$result" "app: npm start"

project long-manual
printf '%s\n' 'FROM debian' 'COPY . .' 'EXPOSE 80' 'CMD /shop' >Dockerfile
{ seq 40000; echo 'docker run -v shop:/orders shop'; } >README.md
writes
contains "$result" "keep: [/orders]"

project many-subshells
printf '%s\n' 'FROM debian' 'COPY . .' 'EXPOSE 80' 'CMD /shop' >Dockerfile
python3 -c 'print(("docker run -d " + "$()" * 1300 + "\n") * 40)' >README.md
python3 - <<'END'
import resource, subprocess
subprocess.run(["memories", "--quiet", "init"], check=True)
assert resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss < 500_000, "init needs more than 500 MB"
END

project committed
mkdir -p themes/plain
touch index.html about.html notes.html 'themes/plain/a b.css' themes/mine.css .env.local site.key
printf '%s\n' '*.html' themes/ '.env*' '*.key' >.gitignore
if command -v git >/dev/null; then
    git init -q .
    git add -f index.html themes/plain .env.local site.key
    git add -fN about.html
    git update-index --index-version 4
    git config core.fsmonitor 'touch monitored'
    writes
    [ ! -e monitored ]
    equal "$(echo "$result" | sed -n '/^ignore [!/].*\(html\|themes\|local\|key\)/s/^ignore //p' | tr '\n' ' ')" \
        '!/about.html !/index.html !/themes /themes/* !/themes/plain /themes/plain/* !/themes/plain/a?b.css '
    truncate -s 100 .git/index
    writes
    contains "$result" "init can't determine whether these files are committed"
fi

project odd-names
echo 'app = Flask(__name__)' | tee '$(reboot).py' '%d.py' >./-x.py
echo flask >requirements.txt
expect 3 memories init
contains "$err" "no file such as main.py or app.py to start"
