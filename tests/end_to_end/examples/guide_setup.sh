# shellcheck shell=sh disable=SC2154 # what tests/env.sh and stage.sh define
# guide_setup.sh - the stage of story.sh, for a reader of the guide who types into this shell; sourced
. "$srcdir/tests/end_to_end/examples/story/stage.sh"
. "$srcdir/tests/end_to_end/lib/guide.sh"

# The example has no lock file, so npm asks which versions there are. The story's project has all of its packages.
offer_npm_versions() {
    mkdir "$stage/served/versions.example.org"
    set_records a versions.example.org 10.0.0.1
    jq -r '.packages | to_entries[] | (.key | capture("^node_modules/(?<name>[^/]+)$").name) as $name | .value |
        "\($name) \({name: $name, versions: {(.version): (. + {name: $name, dist: {tarball: .resolved, integrity}})}})"' \
        "$fetched/npm/project/package-lock.json" |
        while read -r name versions; do printf '%s\n' "$versions" >"$stage/served/versions.example.org/$name"; done
    echo registry=http://versions.example.org >.npmrc
}

# become NAME - with that laptop's home, ssh key and state
become() {
    export HOME="$stage/$1"
    unset MEMORIES_STATE_DIR XDG_RUNTIME_DIR
    # shellcheck disable=SC2034 # the default, for the cleaning up
    MEMORIES_STATE_DIR=$HOME/.local/state/memories
    printf '%s\n' "IdentityFile $HOME/.ssh/id_ed25519" "UserKnownHostsFile $HOME/.ssh/known_hosts" \
        'StrictHostKeyChecking accept-new' >"$hosts_dir/ssh_config"
    cd || exit 1
}

# begin_guide - Ann has installed memories, and is in her copy of the example. The domain points at the first host.
begin_guide() {
    set_stage
    # shellcheck disable=SC2046 # names
    unset $(env | sed -n '/^AWS_EC2_METADATA_DISABLED=/d; s/^\(AWS_[A-Z0-9_]*\)=.*/\1/p')
    export no_proxy='*' CURL_CA_BUNDLE="$stage/trusted.crt" SSL_CERT_FILE="$stage/trusted.crt"
    set_records a "$domain" "$(host_address 1)"
    rm -r "$stage"/*/shop
    become ann
    open_guide docs/guide/install.md
    instead '~/.local/opt/memories/share/doc/memories' "$documents"
    finish_guide
    chmod -R u+w .
    offer_npm_versions
}

# fill_in_keys ID SECRET - prints the chapter's file of keys for the stage's bucket
fill_in_keys() {
    sed -n '/^    \(AWS_\|\[default\]\)/,/^$/s/^    //p' "$srcdir/$guide" |
        sed "/key_id/Is/…/$1/; s/…/$2/; s/s3.example.net/s3.example.org/"
}

has_certificate() { memories status shop | finds "^$domain  *valid"; }
has_logo() { curl -fsS "https://$domain/logo" | cmp - "$stage/ann/logo.png"; }

chapter() {
    echo "---- $1"
    open_guide "docs/guide/$1.md"
    instead s3://teas s3://bucket
}

deploy_first_site() {
    head -c 20000 /dev/urandom >~/logo.png
    chapter first-site
    follow_to 'memories deploy'
    wait_until 60 has_certificate
    finish_guide
}
