#!/bin/sh
# receiver.sh - the receiver as a node gets it, over TLS on loopback, with real programs; arguments choose among the cases
. "${srcdir:-.}/tests/env.sh"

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

# With mounts of their own, the cases can have a small disk.
if unshare -m true 2>/dev/null; then
    set -- env OWN_MOUNTS=1 unshare -m python3 -B "$srcdir/tests/end_to_end/shipping/test_receiver.py" "$@"
else
    set -- python3 -B "$srcdir/tests/end_to_end/shipping/test_receiver.py" "$@"
fi
SCRIPTS=$builddir/node TEST_DIR=$test_dir "$@"
