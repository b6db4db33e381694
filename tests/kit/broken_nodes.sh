#!/bin/sh
# broken_nodes.sh - memories-plugin check looks into real nodes, and finds what their provider does wrong with a bootstrap
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/abi/literal/cases.sh"

abi=today machine_program=$test_dir/machine.py
compile

# check_with CODE SED_SCRIPT FINDING
check_with() {
    sed "$2" "$srcdir/tests/abi/literal/machine.py" >machine.py
    expect "$1" memories-plugin check --tap --only bootstrap plugins/provider-literal.so
    contains "$out" "$3"
}
check_with 0 '' 'ok 2 - bootstrap'
check_with 1 's/expand(file.get("content") or "")/file["content"]/' "the specifiers in a file's content"
check_with 1 's/MACHINE\["secrets"\]\[file\["secret"\]\]/file["secret"]/' 'a file with a secret'
check_with 1 's/file.get("mode") or "600"/"755"/' 'the modes of files'
check_with 1 's/name: expand(value)/&.splitlines()[0]/' "a service's variables"
check_with 1 's/BOOTSTRAP.get("commands")/2 * &/' 'that it runs once'
check_with 1 's/os.execve(words\[0\], \(.*\), variables)/subprocess.run(\1, env=variables)/' 'or exit code are changed'
