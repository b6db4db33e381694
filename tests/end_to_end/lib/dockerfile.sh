# dockerfile.sh - the life of an application that is built from a Dockerfile; sourced after application.sh
# shellcheck shell=sh disable=SC2016,SC2154 # variables are for the node; $err and $out are set by expect

base_image app/base.tar
cat >app/Dockerfile <<'END'
FROM scratch
ADD base.tar /
RUN useradd --uid 1234 --home-dir /home/shop shop && mkdir -p /shop/uploads /shop/tmp /volume && chown -R shop /shop
ARG VITE_TITLE
RUN --mount=type=secret,id=TOKEN test "$(wc -c </run/secrets/TOKEN)" = 14 && echo $VITE_TITLE >/shop/title
WORKDIR /shop
COPY --link server.py version ./
ENV GREETING=hello OVERRIDDEN=image
VOLUME /volume /shop/uploads /var/lib /tmp
USER shop
ENTRYPOINT ["python3"]
CMD ["server.py"]
END
cat >app/server.py <<'END'
import fcntl, http.server, os, signal, socket, threading
open("/dev/stdout", "a").close()
open("tmp/pid", "x").close()
try: fcntl.flock(lock := open("/volume/lock", "w"), fcntl.LOCK_EX | fcntl.LOCK_NB)
except BlockingIOError: open("/volume/beside", "w").write(open("version").read())
class Handler(http.server.BaseHTTPRequestHandler):
    def answer(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        text = " ".join([open("version").read().strip(), os.environ["GREETING"], os.environ["OVERRIDDEN"]]).encode()
        self.send_response(200); self.send_header("Content-Length", len(text)); self.end_headers(); self.wfile.write(text)
    do_GET = do_POST = answer
    def log_message(self, *_): pass
socket.getfqdn = str
server = http.server.ThreadingHTTPServer(("", int(os.environ["PORT"])), Handler)
signal.signal(signal.SIGTERM, lambda *_: threading.Thread(target=server.shutdown).start())
server.serve_forever()
open("/volume/stopped", "a").write(open("version").read())
END
echo 1 >app/version
printf hush-4711-hush >token
inside() { memories run a -- sh -c "$1"; }
configure "build: {dockerfile: Dockerfile, secrets: {TOKEN: 'secret:token'}}" "database: postgresql" "keep: [uploads]" \
    "environment: {OVERRIDDEN: file, VITE_TITLE: Shop, DATA: '%d'}" "release: cat version >>uploads/released" \
    'jobs: {note: {at: "0 3 29 2 *", command: cat version >uploads/noted}}' "$@" \
    "services: {web: CMD, worker: 'echo at work >/dev/stderr && exec sleep 600'}"
expect 0 memories deploy a.yaml --secret token=token
equal "$(get /)" "1 hello file"

echo "commands run in the image, without root, and reach the database"
equal "$(inside 'echo $(pwd) $(id -un) $HOME $(cat title) $TOKEN')" "/shop shop /home/shop Shop"
different "$(inside 'id -u')" 0 "the account is not root"
inside 'grep CapEff /proc/self/status' | finds 0000000000000000
inside 'test -S "$PGHOST/.s.PGSQL.5432" && test -w "$PGHOST/.s.PGSQL.5432"'
memories logs a --service worker | finds "at work"
inside 'test -s "$DATA/.kept/uploads/released"'
inside 'echo changed >version'
memories run a --job note
equal "$(inside 'cat uploads/noted')" 1

echo "a new version starts beside the old one, which ends in good order"
echo 2 >app/version
expect 0 memories update a a.yaml
equal "$(get /)" "2 hello file"
equal "$(inside 'cat uploads/released /volume/beside /volume/stopped' | xargs)" "1 2 2 1"

echo "a broken build changes nothing; a rollback and a backup's copy build nothing"
echo 'RUN exit 7' >>app/Dockerfile
expect 1 memories update a a.yaml
contains "$err" "exit status 7"
expect 0 memories rollback a 1
equal "$(get /)" "1 hello file"
expect 0 memories backup a a.backup
expect 0 memories delete a --yes
expect 0 memories deploy --from a.backup --secret token=token
equal "$(get /)" "1 hello file"
equal "$(inside 'cat uploads/noted')" 1
memories logs a --service memories-receiver | lacks STEP
expect 0 memories delete a --yes
