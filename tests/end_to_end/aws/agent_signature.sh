#!/bin/sh
# agent_signature.sh - a node installs the CloudWatch agent only with Amazon's signature; no credentials stay here
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
for tool in gpg gpgv; do command -v $tool >/dev/null || skip "$tool is not installed"; done
cloud_alone "$@"
start_aws
cd "$test_dir"
expect 0 "$cloud_program" deploy "$srcdir/examples/monitoring.yaml" --no-wait

echo "the state directory has no credentials"
expect 1 grep -raqF "$AWS_SECRET_ACCESS_KEY" "$MEMORIES_STATE_DIR"

# The part of the bootstrap that installs it, with files of this directory in place of the downloads.
cat >install <<'END'
retry() { shift 2; "$@"; }
fail() { echo "$*" >&2; exit 1; }
download() { cp "served.${2##*.}" "$1"; }
apt_get() { echo installed; }
agent=/nowhere
END
cloud_ask '"".join(file["content"] for file in user_data(launches[0])["write_files"])' |
    awk 'depth || /^if \[ ! -x \$agent \]/ { print; depth += ($1 == "if" && $NF != "fi") - ($1 == "fi") }' >>install
signer() { gpg --homedir "$test_dir/keys" --batch --quiet "$@"; }
end_signer() { gpgconf --homedir "$test_dir/keys" --kill gpg-agent; }
mkdir -m 700 keys
at_exit end_signer
signer --passphrase '' --quick-generate-key stranger ed25519
signer --armor --export >served.gpg
echo package >served.deb
signer --output served.sig --detach-sign served.deb

echo "a package that another key has signed is refused"
expect 1 sh install
contains "$err" "its package has no signature of Amazon"
equal "$out" ""

echo "if that were Amazon's key, it would be installed, unless it was changed"
sed -i -E "s/[0-9A-F]{40}/$(signer --with-colons --fingerprint | sed -n 's/^fpr:*\(\w*\):/\1/p')/" install
expect 0 sh install
equal "$out" installed
echo changed >served.deb
expect 1 sh install
