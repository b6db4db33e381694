#!/bin/sh
# broken_nodes.sh - memories-plugin check looks into real nodes, and finds what their provider does wrong with a bootstrap or a rule
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/abi/literal/cases.sh"

abi=today machine_program=$test_dir/machine.py
compile

# check_with CODE SED_SCRIPT FINDING
check_with() {
    sed "$2" "$srcdir/tests/abi/literal/machine.py" >machine.py
    expect "$1" memories-plugin check --tap --only $only plugins/provider-literal.so
    contains "$out" "$3"
}
only=bootstrap
check_with 0 '' 'ok 2 - bootstrap'
check_with 1 's/expand(file.get("content") or "")/file["content"]/' "the specifiers in a file's content"
check_with 1 's/MACHINE\["secrets"\]\[file\["secret"\]\]/file["secret"]/' 'a file with a secret'
check_with 1 's/file.get("mode") or "600"/"755"/' 'the modes of files'
check_with 1 's/name: expand(value)/&.splitlines()[0]/' "a service's variables"
check_with 1 's/BOOTSTRAP.get("commands")/2 * &/' 'that it runs once'
check_with 1 's/os.execve(words\[0\], \(.*\), variables)/subprocess.run(\1, env=variables)/' 'its arguments, output or exit code are altered'

only=forwarding
check_with 0 '' 'ok 2 - forwarding'
check_with 1 's/for port in BOOTSTRAP.get("ports") or \[\])/for port in [])/' "port 18471 can't be reached at the node's output \`address\`"

only=accounts
check_with 0 '' 'ok 2 - accounts'
check_with 1 's/if account == "root" or/if True or/' 'a service with a user runs as root'
check_with 1 's/f"memories-{service/f"other-{service/' 'is not memories-probe'
check_with 1 's/\["--user-group"\] if/["--user-group", "--groups", GROUP] if/' 'that is apart is in the group'
check_with 1 's/shutil.chown(path, owners\[0\])/pass/' 'cannot read its own closed file'
check_with 1 's/shutil.chown(path, owners\[0\])/os.chmod(path, 0o644)/' 'can read the closed file of another one'
check_with 1 's/shutil.chown(path, group=GROUP)/pass/' 'the group cannot read'

only=packages
if command -v hello >/dev/null; then
    skip_part "packages: hello is installed"
else
    check_with 0 '' 'ok 2 - packages'
    check_with 1 's/if not shutil.which(command):/if False:/' 'the command of its package is missing'
fi

echo "a provider that declares a firewall, and gives the rules to its machines"
only=firewall
compile 's/\(enforces_firewall\\": \)false/\1true/
    s/^ *json_object_array_add(get(result, "resources"), resource);/set(get(resource, "inputs"), "network", json_object_get(get(spec, "network"))); &/'
# forwards_if CONDITION - on `port`, and the rules that name it
forwards_if() {
    printf 's/for port in BOOTSTRAP.get("ports") or \\[\\]/& for named in [[%s]] if %s/' \
        'one for one in MACHINE["inputs"]["network"]["firewall"]["rules"] if str(port) in one["ports"]' "$1"
}
check_with 0 "$(forwards_if 'named and "0.0.0.0\/0" in named[0]["source_ranges"]')" 'ok 2 - firewall'
printf '%s\n' "$out" | lacks SKIP
check_with 1 '' 'a rule restricts port 18472 to another address, but this machine can reach the port'
check_with 1 "$(forwards_if 'not named or "0.0.0.0\/0" in named[0]["source_ranges"]')" 'no rule opens port 18473'
