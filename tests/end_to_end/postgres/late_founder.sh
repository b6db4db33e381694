#!/bin/sh
# late_founder.sh - Patroni must not start while a majority of etcd still waits for a founder, and so claims to be 3.0
. "${srcdir:-.}/tests/env.sh"
command -v python3 >/dev/null || skip "python3 is not installed"

cp -r --no-preserve=mode "$srcdir/node/postgresql" "$test_dir"
cd "$test_dir"
echo '{"etcd_client_port": 2379, "port": 5432}' >postgresql/settings.json
python3 - <<'END'
from unittest import mock

from postgresql import member

versions = [b"not_decided", b"3.0.0", b"3.4.0"]


class Etcd(mock.Mock):
    def getresponse(self):
        asks_version = self.request.call_args.args[1] == "/version"
        body = b'{"etcdserver":"3.4.23","etcdcluster":"%s"}' % versions.pop(0) if asks_version else b"{}"
        return mock.Mock(status=200, read=lambda: body)


with mock.patch("ssl.create_default_context"), mock.patch("http.client.HTTPSConnection", return_value=Etcd()):
    member.Etcd("127.0.0.1").await_majority()
assert not versions, versions
END
