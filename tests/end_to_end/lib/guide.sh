# shellcheck shell=sh disable=SC2154 # what tests/env.sh defines
# guide.sh - does what a page of the documentation says: writes its files, types its commands, compares their output; sourced
#
#     ```LANGUAGE FILE     text to append to a file, which is relative to the working directory or to ~
#     ```diff FILE         a change of it: lines that begin with "-" go, those with "+" come, the others stay
#     ```console           after "$ " a command (after "> " more of it), then what it prints, where … is anything
#     ```console fails     the same; the last command fails
#     ```console terminal  the same as the first, on a wide terminal
#     ```console needs X   the same as the first, if the program X is installed

# shown LINE works|fails COMMAND EXPECTED: in this shell, as a person's "cd" and "export" last.
shown() {
    code=0 typed=$3
    eval "$3" >"$test_dir/out" 2>&1 </dev/null || code=$?
    out=$(cat "$test_dir/out")
    case $2-$code in
    works-0 | fails-[!0]*) ;;
    *) fail "$guide:$1: $3: exits with $code
$out" ;;
    esac
    pattern=$(printf '%s' "$4" | sed 's/[][\\*?]/\\&/g; s/…/*/g')
    # shellcheck disable=SC2254 # a pattern on purpose
    case $out in
    $pattern) ;;
    *) fail "$guide:$1: $3
--- the guide says
$4
--- it is
$out" ;;
    esac
}

on_terminal() {
    NO_COLOR=1 script --quiet --return --command "stty cols 300; $*" /dev/null >"$test_dir/screen" || return
    tr -d '\r' <"$test_dir/screen"
}

# edited FILE: applies the diff on standard input, whose former lines have to be there exactly once
edited() {
    python3 -c 'import pathlib, sys
file, lines = pathlib.Path(sys.argv[1]), sys.stdin.readlines()
before, after = ("\n" + "".join(line[1:] for line in lines if line[0] != other) for other in "+-")
text = "\n" + file.read_text()
if text.count(before) != 1:
    sys.exit(f"{file} has these lines {text.count(before)} times:{before}")
file.write_text(text.replace(before, after)[1:])' "$1"
}

# read_guide PAGE: writes it to $test_dir/script, as "cat >>FILE <<…", "edited FILE <<…" and "shown LINE works|fails COMMAND EXPECTED"
read_guide() {
    guide=$1
    awk '
function quoted(text) { gsub(/\x27/, "\x27\\\x27\x27", text); return "\x27" text "\x27" }
function flush() { if (command != "") print "shown " at " works " quoted(command) " " quoted(expected); command = expected = "" }
/^```console needs / && system("command -v " $3 " >/dev/null") { print "skip_part line " NR " needs " $3; next }
/^```console/ { console = 1; fails = /fails$/; runner = /terminal$/ ? "on_terminal " : ""; next }
/^```$/ && console {
    if (fails) { print "shown " at " fails " quoted(command) " " quoted(expected); command = expected = "" } else flush()
    console = 0
    next
}
/^```$/ && name { print "END_OF_BLOCK"; name = ""; next }
/^```[a-z]+ [A-Za-z0-9.~\/-]+$/ {
    name = $2
    print (/^```diff/ ? "edited " : "cat >>") name " <<\x27END_OF_BLOCK\x27"
    next
}
console && /^\$ / { flush(); command = runner substr($0, 3); at = NR; next }
console && /^> / && expected == "" { command = command "\n" substr($0, 3); next }
console { expected = expected $0 "\n"; next }
name { print }
' "$srcdir/$guide" >"$test_dir/script"
}

# follow_page PAGE COUNT: in the working directory. The page must have at least so many commands.
follow_page() {
    read_guide "$1"
    [ "$(matching '^shown ' "$test_dir/script" | wc -l)" -ge "$2" ] || fail "few commands were found in $guide"
    # shellcheck disable=SC1091 # it was just written
    . "$test_dir/script"
}

# follow_guide PAGE COUNT: the same in $test_dir/work
follow_guide() {
    cd "$test_dir/work" || exit 1
    follow_page "$@"
}

# ---- For a test that acts between the commands ----

# open_guide PAGE
open_guide() {
    read_guide "$1"
    mkdir "$test_dir/steps"
    csplit --quiet --elide-empty-files --prefix "$test_dir/steps/" "$test_dir/script" '/^shown \|^cat >>\|^edited /' '{*}'
}

# instead PATTERN TEXT: for the rest of the page, as a reader puts in a name or a time of their own
instead() { sed -i "s|$1|$2|g" "$test_dir"/steps/*; }

# follow_step FILE: prints a command with its seconds and its output
follow_step() {
    typed='' began_ms=$(date +%s%3N)
    # shellcheck disable=SC1090 # a part of the page
    . "$1"
    rm "$1"
    [ -z "$typed" ] || printf '%6.1f s  $ %s\n' "$(($(date +%s%3N) - began_ms))e-3" "$typed"
    [ -z "$typed" ] || sed 's/^/            /' "$test_dir/out"
}

# follow_to PART: goes on up to and including the next command that has PART
follow_to() {
    for step in "$test_dir"/steps/*; do
        [ -e "$step" ] || break
        follow_step "$step"
        case $typed in *"$1"*) return ;; esac
    done
    fail "$guide has no further command with: $1"
}

# finish_guide: goes on to the end of the page
finish_guide() {
    for step in "$test_dir"/steps/*; do
        [ ! -e "$step" ] || follow_step "$step"
    done
    rmdir "$test_dir/steps"
}

# leave_guide: omits the rest of the page
leave_guide() { rm -r "$test_dir/steps"; }
