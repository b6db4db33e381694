#!/bin/sh
# secrets.sh - data come back with the password that they know: here, through pipes, and on another machine
. "${srcdir:-.}/tests/env.sh"

config=$test_dir/db.yaml plain=$test_dir/plain.backup sealed=$test_dir/sealed.backup
cat >"$config" <<'END'
topology: standalone
provider: local
name: db
config:
  isolation: process
  update: {watch_s: 1}
  workload:
    command: [sh, -c, "test -e password || printenv PW >password; exec sleep infinity"]
    environment: {PW: "secret:db-password"}
END
password() { memories show "$1" --reveal db-password; }
has_password() { [ "$(memories exec "$1" -- cat password 2>/dev/null)" = "$first" ]; }
# fits NAME - its data and its program have the first password, and nothing of the restore is left
fits() {
    has_password "$1" || fail "the data of $1 do not have the first password"
    equal "$(password "$1")" "$first"
    equal "$(ls "$MEMORIES_STATE_DIR/restores")" ""
}

expect 0 memories deploy "$config"
first=$(password db)
wait_until 20 has_password db

echo "a plain backup needs the store's key, a sealed one does not"
expect 0 memories stop db
expect 0 memories backup db "$plain"
contains "$out" "Keep Too: $MEMORIES_STATE_DIR/memories.key"
expect 2 memories backup db "$sealed" --seal
expect 1 env MEMORIES_PASSPHRASE= memories backup db "$sealed"
MEMORIES_PASSPHRASE="correct horse" memories backup db /dev/stdout --json >"$sealed" 2>"$test_dir/err"
contains "$(cat "$test_dir/err")" '"sealed":true,"keep":[]'
if finds -a -e "$first" -e db-password -e standalone "$sealed"; then fail "the sealed file tells what is in it"; fi

echo "a passphrase that is mistyped or forgotten does not go unnoticed"
cp "$sealed" "$test_dir/nightly.backup"
expect 0 env MEMORIES_PASSPHRASE="correct house" memories backup db "$test_dir/nightly.backup"
contains "$err" "nightly.backup was encrypted with another passphrase"
expect 0 memories backup db "$test_dir/nightly.backup"
contains "$err" "nightly.backup was encrypted before, and is now unencrypted"

echo "a configuration file gets the backup's secrets"
memories backup db - 2>/dev/null | memories deploy "$config" --from - --name second --quiet >/dev/null
fits second

echo "restore tells whose backup it is, and which secret has changed since"
expect 0 memories update second --secret db-password
expect 0 memories restore second "$plain"
contains "$err" "$plain is a backup of another deployment"
contains "$err" "is replaced by the backup of db from 20"
contains "$err" "the secret db-password had a different value when the backup was created"
contains "$err" "memories deploy --from BACKUP --name NEW; memories show NEW --reveal db-password"
expect 0 memories delete db second

echo "on another machine, a secret that can't be read is asked for"
mv "$MEMORIES_STATE_DIR" "$test_dir/lost"
for file in "" "$config"; do
    expect 1 memories deploy ${file:+"$file"} --from "$plain"
    contains "$err" db-password
    contains "$err" memories.key
    contains "$err" --secret
done
printf '%s\n' "$first" >"$test_dir/password"
expect 0 memories deploy "$config" --from "$plain" --secret "db-password=$test_dir/password"
fits db
expect 0 memories delete db

echo "there a sealed file needs its passphrase, and nothing else"
expect 1 memories deploy --from "$sealed"
contains "$err" "is encrypted with a passphrase"
expect 1 env MEMORIES_PASSPHRASE=wrong memories deploy --from "$sealed"
contains "$err" "the passphrase of $sealed is wrong"
printf '\357\273\277correct horse\r\n' >"$test_dir/passphrase"
crashing=$builddir/tests/end_to_end/memories-crash
if [ -x "$crashing" ]; then # whoever goes on with it has no passphrase
    expect 137 env MEMORIES_CRASH_AT=6 "$crashing" deploy --from "$sealed" --passphrase-file "$test_dir/passphrase"
    contains "$(ls "$MEMORIES_STATE_DIR/restores")" .from
    expect 0 memories resume db
    expect 0 memories restore db "$sealed" --passphrase-file "$test_dir/passphrase"
else
    expect 0 memories deploy --from "$sealed" --passphrase-file "$test_dir/passphrase"
fi
has_password db || fail "the data are not there"
equal "$(password db)" "$first"

echo "a file of several lines seals nothing, and still opens what its first line has sealed"
printf '%s\n' '-----BEGIN PRIVATE KEY-----' c2VjcmV0 '-----END PRIVATE KEY-----' >"$test_dir/key.pem"
printf 'one\n\ntwo' >"$test_dir/lines"
for file in key.pem lines; do
    expect 1 memories backup db "$test_dir/weak.backup" --passphrase-file "$test_dir/$file"
    contains "$err" "$file has several lines"
done
expect 1 sh -c 'cat "$1" | memories backup db "$2" --passphrase-file -' sh "$test_dir/key.pem" "$test_dir/weak.backup"
contains "$err" "standard input has several lines"
[ ! -e "$test_dir/weak.backup" ] || fail "a backup was written"
expect 0 env MEMORIES_PASSPHRASE="$(head -n 1 "$test_dir/key.pem")" memories backup db "$test_dir/weak.backup"
expect 0 memories restore db "$test_dir/weak.backup" --passphrase-file "$test_dir/key.pem"
printf 'one\r\n\r\n' >"$test_dir/lines" # empty lines do not count
expect 0 memories backup db "$test_dir/weak.backup" --passphrase-file "$test_dir/lines"

echo "a terminal is asked for the passphrase and for consent, and gets no backup"
command -v python3 >/dev/null || skip_rest "python3 is not installed"
python3 - "$sealed" <<'END'
import os, pty, sys

def converse(arguments, answers, program="memories"):
    pid, terminal = pty.fork()
    if not pid:
        os.execvp(program, [program] + arguments)
    seen = b""
    while True:
        try:
            more = os.read(terminal, 4096)
        except OSError:
            more = b""
        if not more:
            return os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]), seen.decode(errors="replace")
        seen += more
        if answers and answers[0][0] in seen:
            os.write(terminal, answers.pop(0)[1] + b"\n")

code, seen = converse(["restore", "db", sys.argv[1]], [(b"of the backup: ", b"correct horse"), (b"[y/N]", b"n")])
assert code == 1 and "backup of another deployment" in seen and "nothing was restored" in seen, seen
assert "correct horse" not in seen, seen
piped = ["-c", 'cat "$0" | memories restore db -', sys.argv[1]]
code, seen = converse(piped, [(b"of the backup: ", b"correct horse"), (b"[y/N]", b"y")], "sh")
assert code == 0 and "[y/N]" in seen, seen
code, seen = converse(["backup", "db", sys.argv[1], "--seal"], [(b"for the backup: ", b"one"), (b"repeat the passphrase: ", b"two")])
assert code == 1 and "differ" in seen, seen
code, seen = converse(["backup", "db", "-"], [])
assert code == 2 and "is a terminal" in seen, seen
END

echo "a passphrase in place of its file is not repeated"
expect 1 memories deploy --from "$sealed" --passphrase-file hunter2
contains "$err" "--passphrase-file must be followed by the path of a file"
case $err in *hunter2*) fail "the passphrase is repeated: $err" ;; esac
