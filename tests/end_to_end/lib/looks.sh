# shellcheck shell=sh disable=SC2154 # test_dir: of tests/env.sh; cloud_name and cloud_region: of cloud.sh
# looks.sh - counts what looking at a deployment on a simulated cloud takes; sourced after cloud.sh
#
#     looks_start CLOUD                 starts the simulator; credentials come from the vendor's tool, and last for an hour
#     looks_config NAME TOPOLOGY KEYS   writes a configuration whose nodes have a login, and are not healed
#     looks_forget                      the counts begin at 0
#     looks_calls, looks_credentials, looks_logins   requests to the cloud, runs of the vendor's tool, and runs of ssh

# looks_tool NAME OUTPUT: a stand-in for the vendor's tool
looks_tool() {
    printf '#!/bin/sh\necho >>"%s/credentials"\necho '\''%s'\''\n' "$test_dir" "$2" >"$test_dir/tools/$1"
    chmod +x "$test_dir/tools/$1"
}

looks_start() {
    # shellcheck source=/dev/null
    . "$srcdir/tests/end_to_end/lib/$1.sh"
    "start_$1"
    mkdir -p "$test_dir/tools"
    PATH=$test_dir/tools:$PATH
    printf '#!/bin/sh\necho >>"%s/logins"\necho "Host key verification failed." >&2\nexit 255\n' "$test_dir" >"$test_dir/tools/ssh"
    chmod +x "$test_dir/tools/ssh"
    end=$(date -u -d '1 hour' +%FT%TZ)
    key='ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIEMfDNW3aSmOYD6eTtT565qryzglGIegnKZ2MR82v1G5 a'
    case $1 in
    aws)
        looks_tool aws-credentials \
            '{"Version": 1, "AccessKeyId": "AKIASIMULATOR", "SecretAccessKey": "simulated secret", "Expiration": "'"$end"'"}'
        mkdir -p "$HOME/.aws"
        printf '[default]\ncredential_process = aws-credentials\n' >"$HOME/.aws/config"
        unset AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY
        looks_login='key_name: operator'
        ;;
    gcp)
        looks_tool gcloud '{"credential": {"access_token": "simulated-token", "token_expiry": "'"$end"'"}}'
        export CLOUDSDK_CORE_ACCOUNT=operator@example.com GOOGLE_REGION="$cloud_region"
        unset CLOUDSDK_AUTH_ACCESS_TOKEN_FILE
        looks_login="ssh_keys: [\"operator:$key\"]"
        ;;
    azure)
        looks_tool az '{"accessToken": "simulated-token", "expires_on": '"$(date -d "$end" +%s)"'}'
        echo '{"subscriptions": [{"isDefault": true}]}' >"$AZURE_CONFIG_DIR/azureProfile.json"
        export AZURE_DEFAULTS_LOCATION="$cloud_region"
        unset AZURE_CLIENT_ID AZURE_CLIENT_SECRET
        looks_login="ssh_keys: [\"$key\"]"
        ;;
    esac
}

looks_config() {
    printf '{topology: %s, provider: %s, config: {region: %s, %s, healing: false, %s}}' \
        "$2" "$cloud_name" "$cloud_region" "$looks_login" "$3" >"$test_dir/$1.yaml"
}

looks_forget() {
    cloud_forget
    : >"$test_dir/credentials"
    : >"$test_dir/logins"
}

looks_calls() { cloud_ask 'len(calls)'; }
looks_credentials() { wc -l <"$test_dir/credentials"; }
looks_logins() { wc -l <"$test_dir/logins"; }
# looks_reach COUNT: whether there were so many calls
looks_reach() { [ "$(looks_calls)" -ge "$1" ]; }
