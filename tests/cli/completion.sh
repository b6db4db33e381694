#!/bin/sh
# completion.sh - completion in bash, zsh and fish
. "$srcdir/tests/env.sh"
completion=$srcdir/cli/completion
mkdir "$test_dir/bin"
ln -s "$builddir/tests/cli/memories-fake" "$test_dir/bin/memories"
PATH=$test_dir/bin:$PATH
cd "$test_dir" || fail "cannot enter $test_dir"
mkdir here
: >here/consensus.yaml

# What bash offers for a line, one a line. The words are split as bash splits them.
bash_offers() {
    bash --norc -c '
        . "$0"
        COMP_WORDS=("$@")
        COMP_CWORD=$(($# - 1))
        compopt() { :; }
        _memories
        printf "%s\n" "${COMPREPLY[@]}"' "$completion/memories.bash" "$@"
}

if type bash >/dev/null 2>&1; then
    bash -n "$completion/memories.bash" || fail "not right: see above"
    equal "$(bash_offers memories sta)" "status
start
state"
    equal "$(bash_offers memories stop cons)" "consensus-local-20260225-123456"
    equal "$(bash_offers memories stop gr)" "größe"
    equal "$(bash_offers memories deploy --provider '')" "local"
    equal "$(bash_offers memories deploy --provider = l)" "local"
    equal "$(bash_offers memories --state-dir /x deploy --keep)" "--keep-on-failure"
    equal "$(bash_offers memories logs x --node node10)" "node10"
    equal "$(bash_offers memories heal x --node node10)" "node10"
    equal "$(bash_offers memories heal x --force-new-cluster node10)" "node10"
    equal "$(bash_offers memories scale x --worker-nodes '')" ""
    equal "$(bash_offers memories services cons)" "consensus-local-20260225-123456"
    equal "$(bash_offers memories metrics x --metric cpu)" "cpu_utilization"
    equal "$(bash_offers memories schema consensus '')" "local"
    equal "$(bash_offers memories help up)" "update"
    equal "$(bash_offers memories deploy here/c)" "here/consensus.yaml"
    equal "$(bash_offers memories list --state-dir h)" "here"
    equal "$(bash_offers memories plan gr)" "größe"
    equal "$(bash_offers memories plan here/c)" "here/consensus.yaml"
    equal "$(bash_offers memories plan x gr)" ""
    equal "$(bash_offers memories update --set a = b gr)" "größe"
    equal "$(bash_offers memories update --set a =)" ""
    equal "$(bash_offers memories update x --set '' | xargs)" "local_key= network. circle= services="
    equal "$(bash_offers memories deploy here/consensus.yaml -p aws --set a)" "aws_key="
    equal "$(bash_offers memories doctor gcp --set = g)" "gcp_key="
    equal "$(bash_offers memories deploy --set config.network.c)" "config.network.cidr="
    equal "$(bash_offers memories plan x -s 'services[0].m')" "services[0].mode="
    equal "$(bash_offers memories plan x -s 'services[0].mode' = g)" "global"
    equal "$(bash_offers memories plan x --set = network.nat = | xargs)" "true false"
    equal "$(bash_offers memories plan x --set circle.)$(bash_offers memories plan x --set 'nothing[.')" ""
    equal "$(memories __complete update x --set=network.nat=t)" "$(printf -- '--set=network.nat=true\t')"
    equal "$(memories __complete update x --set a=1 --unknown=y --set network.c)" "$(printf 'network.cidr=\tThe block')"
    equal "$(memories __complete update x --set network.c)" "$(printf 'network.cidr=\tThe block')"
    equal "$(bash_offers memories logs x --service w)" "web"
    equal "$(bash_offers memories restart x --service = d)" "db"
    equal "$(bash_offers memories exec x --service w)" "web"
    equal "$(bash_offers memories rollback x '' | xargs)" "1 2 3"
    equal "$(bash_offers memories logs --service '')" ""
    equal "$(bash_offers memories wait x --for status=r)" "status=running"
    equal "$(bash_offers memories wait x --for status = r)" "running"
    equal "$(bash_offers memories wait x --for = status = r)" "running"
    contains "$(bash_offers memories wait x --for status =)" "deleted"
    equal "$(bash_offers memories wait --for status = running gr)" "größe"
    equal "$(bash_offers memories list --status up)" "updating"
    equal "$(bash_offers memories list --name '')" "größe"
    equal "$(bash_offers memories list --provider l)" "local"
    equal "$(bash_offers memories list '')" ""
    equal "$(bash_offers memories nonsense '')" ""
else
    skip_part "bash is not here"
fi

if type zsh >/dev/null 2>&1; then
    zsh -n "$completion/memories.zsh" || fail "not right: see above"
    # The completion system itself needs a terminal: its functions are stood in for.
    zsh_offers() {
        zsh -f -c '
            _describe() { eval "print -l -- \${(@)$4} $5" }
            _files() { print files $1 }
            words=("$@")
            CURRENT=$#
            . "$0"' "$completion/memories.zsh" "$@"
    }
    equal "$(zsh_offers memories help up)" "update:Apply a new configuration or new code to a deployment"
    contains "$(zsh_offers memories stop cons)" "consensus-local-20260225-123456:größe: consensus on local, running"
    equal "$(zsh_offers memories update x --set net)" "network.:
-S"
    equal "$(zsh_offers memories deploy '')" "files"
    equal "$(zsh_offers memories plan gr)" "files
größe:consensus-local-20260225-123456"
    equal "$(zsh_offers memories wait x --for=status=r)" "--for=status=running:"
    equal "$(zsh_offers memories deploy --state-dir '')" "files -/"
else
    skip_part "zsh is not here"
fi

if type fish >/dev/null 2>&1; then
    fish --no-execute "$completion/memories.fish" || fail "not right: see above"
    fish_offers() { fish --no-config -c "source $completion/memories.fish; complete -C '$1'"; }
    contains "$(fish_offers 'memories stop cons')" "consensus-local-20260225-123456"
    contains "$(fish_offers 'memories plan cons')" "consensus-local-20260225-123456"
    contains "$(fish_offers 'memories plan here/c')" "here/consensus.yaml"
    contains "$(fish_offers 'memories deploy --secret key=here/c')" "key=here/consensus.yaml"
    contains "$(fish_offers 'memories sta')" "status"
else
    skip_part "fish is not here"
fi
