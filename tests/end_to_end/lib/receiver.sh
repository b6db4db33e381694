# receiver.sh - the certificates that shipping/receiver_node.py needs; sourced
# shellcheck shell=sh disable=SC2154 # $test_dir is of the test

python3 -c 'import sys; sys.exit(sys.version_info < (3, 9))' 2>/dev/null || skip "there is no Python of version 3.9 or later"
command -v openssl >/dev/null || skip "there is no openssl"

# certificate FILE COMMON_NAME [ISSUER]
certificate() {
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj "/CN=$2" -days 2 \
        -keyout "$test_dir/$1.key" -out "$test_dir/$1.crt" ${3:+-CA "$test_dir/$3.crt" -CAkey "$test_dir/$3.key"} 2>/dev/null
}
certificate ca ca
certificate node node1 ca || skip "openssl is older than version 3"
certificate shipper "memories shipper" ca
certificate client memories-client ca
certificate stranger "memories shipper"
chmod 755 "$test_dir"
