#!/bin/sh
# slow_visitors.sh - with the gunicorn of init's file, slow uploads and downloads keep nobody else waiting
# shellcheck disable=SC2016 # $PORT is for the node
. "${srcdir:-.}/tests/env.sh"

command -v haproxy >/dev/null || [ -x /usr/sbin/haproxy ] || skip "haproxy is not installed"
/usr/bin/python3 -c 'import gunicorn' 2>/dev/null || skip "apt-get install python3-gunicorn"
mkdir -p "$test_dir/shop/bin"
cd "$test_dir/shop" || exit 1
printf '#!/bin/sh\nexec /usr/bin/python3 -m gunicorn "$@"\n' >bin/gunicorn
chmod +x bin/gunicorn
echo 'web: bin/gunicorn wsgi' >Procfile
cat >wsgi.py <<'END'
def application(environ, start):
    start("200 OK", [])
    if environ["PATH_INFO"] == "/endless":
        return iter(lambda: bytes(65536), None)
    return [b"%d" % len(environ["wsgi.input"].read())]
END
expect 0 memories init
contains "$out" "gunicorn is given threads"

echo "without them there is a warning"
expect 0 memories plan memories.yaml --set workload.environment=null
contains "$err" "gunicorn in the service web handles one request per worker"
expect 0 memories plan memories.yaml --set workload.environment=null --set 'workload.services.web=gunicorn -k gevent wsgi'
echo "$err" | lacks gunicorn

expect 0 memories deploy memories.yaml --set isolation=process --set update.watch_s=0 \
    --set 'workload.services.web=bin/gunicorn -b %a:$PORT wsgi'
echo "$err" | lacks gunicorn
eval "$(memories env shop)"
python3 - "${MEMORIES_ENDPOINT#http://}" <<'END'
import http.client, sys

def ask(method, path, **options):
    connection = http.client.HTTPConnection(sys.argv[1], timeout=120)
    connection.request(method, path, **options)
    return connection

uploads = [ask("POST", "/", body=b"a", headers={"Content-Length": "2"}) for _ in range(20)]
downloads = [ask("GET", "/endless").getresponse() for _ in range(5)]
assert ask("GET", "/").getresponse().read() == b"0"
for upload in reversed(uploads):
    upload.send(b"b")
    assert upload.getresponse().read() == b"2"
END
expect 0 memories delete shop
