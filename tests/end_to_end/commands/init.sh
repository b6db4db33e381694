#!/bin/sh
# init.sh - what init makes of a directory, and what it leaves alone
# shellcheck disable=SC2016 # $PORT is for the node
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"

command -v python3 >/dev/null || skip "python3 is not installed"
command -v haproxy >/dev/null || [ -x /usr/sbin/haproxy ] || skip "haproxy is not installed"
project() { mkdir "$test_dir/$1"; cd "$test_dir/$1"; }

# writes PART... - the configuration is valid, and has these
writes() {
    expect 0 memories init
    memories --quiet validate memories.yaml
    for part; do contains "$(tr -d '"' <memories.yaml)" "$part"; done
}

# refused PART [OPTION...]
refused() {
    before=$(ls -A) part=$1
    shift
    expect 3 memories init "$@"
    contains "$err" "$part"
    equal "$(ls -A)" "$before"
}

project wrong
refused "defines what to start"
printf 'web: a\nworker b\n' >Procfile
refused "Procfile:2: expected NAME: COMMAND"
printf 'web: a\n\nweb: b' >Procfile
refused "Procfile:3: web is defined twice"
rm Procfile
echo '{"scripts":' >package.json
refused "package.json is not a JSON object"

project "2 My_Shop!"
printf '# ours\r\n\r\nweb :\tpython3 -m http.server $PORT \r\nrelease: test "$(printf %%d 7)" = 7\r\nconsole: sh' |
    iconv -t UTF-16 >Procfile
printf '%s\n' 'export APP_KEY = hush' 'tls="hush\"' 'HUSH_KEY=' '"' 'PORT=1' 'MODE=hush' '# OLD_KEY=hush' >.env
writes "name: my-shop" "APP_KEY: secret:APP_KEY" "# MODE:"
sed 's/# backup:/backup:/; s/BUCKET/bucket/' memories.yaml >../archived.yaml
contains "$(cat ../archived.yaml)" '  backup: {archive: {to: "s3://bucket/my-shop"'
memories --quiet validate - <../archived.yaml
{ echo "$out$err"; cat memories.yaml; } | lacks 'hush\|HUSH\|OLD_KEY\|console:'
expect 0 memories deploy memories.yaml --set isolation=process
equal "$(memories exec my-shop -- ls -A ../config/app/)" Procfile
expect 0 memories delete my-shop
echo mine >memories.yaml
expect 1 memories init "$PWD"
equal "$(cat memories.yaml)" mine

project django
mkdir shop
touch shop/wsgi.py
echo "open('ran', 'w'); os.environ.setdefault('DJANGO_SETTINGS_MODULE', 'shop.settings')" >manage.py
cat >shop/settings.py <<'END'
"""Generated using Django 4.2.7."""
DEBUG, ALLOWED_HOSTS, INSTALLED_APPS, MIDDLEWARE = True, ["own"], [], []
DATABASES = {"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": "db.sqlite3", "CONN_MAX_AGE": 0}}
import os, urllib.parse
urllib.parse.urlsplit(os.environ["DATABASE_URL"]).port  # as dj-database-url does
END
echo mine >.memoriesignore
writes "language: python" "--threads 40 shop.wsgi" "migrate"
finds '^Django~=4.2.7$' <requirements.txt
equal "$(cat .memoriesignore)" mine
[ ! -e ran ]
settings() { SECRET_KEY=k ALLOWED_HOSTS=a,b DATA_DIR=/d DATABASE_URL=$1 python3 -c "from memories_settings import *; print($2)"; }
equal "$(settings "" 'DEBUG, *ALLOWED_HOSTS, DATABASES["default"]["NAME"]')" "False own a b /d/db.sqlite3"
equal "$(settings postgresql://u:p%40@%2FRun/n '*map(DATABASES["default"].get, ("PASSWORD", "HOST", "NAME"))')" "p@ /Run n"
equal "$(settings postgresql://u:p@a:1,b:2/n '*map(DATABASES["default"].get, ("HOST", "PORT", "CONN_MAX_AGE"))')" "a,b 1,2 600"
equal "$(settings "" '*SECURE_PROXY_SSL_HEADER')" "HTTP_X_FORWARDED_PROTO https"
equal "$(settings "" 'MIDDLEWARE[0]')" memories_settings.trust_only_gateway
scheme_from() {
    settings "" "trust_only_gateway(lambda request: request.META.get('HTTP_X_FORWARDED_PROTO'))(
        type('Request', (), {'META': {'REMOTE_ADDR': '$1', 'HTTP_X_FORWARDED_PROTO': 'https'}}))"
}
equal "$(scheme_from 127.0.0.1) $(scheme_from 203.0.113.7)" "https None"
equal "$(settings "" STATIC_ROOT)" "$(pwd -P)/.static" # with its version, for a rollback
equal "$(settings "" 'MEDIA_ROOT + "/a"')" /d/media/a
echo 'import pathlib; MEDIA_ROOT = pathlib.Path("media")' >>shop/settings.py
equal "$(settings "" 'MEDIA_ROOT / "a"')" /d/media/a
finds 'command: .*collectstatic' <memories.yaml
rm memories.yaml
echo 'COMPRESS_OFFLINE = True' >>shop/settings.py
echo ADMIN_TOKEN= >.env.dist
printf -- '-r base.txt\n# gunicorn\n' >requirements.txt
printf 'Psycopg2-binary==2.9\n-r requirements.txt\n' >base.txt
writes ".extras gunicorn whitenoise" "database: postgresql" "manage.py compress" "ADMIN_TOKEN: unused" \
    "DATABASE_URL: postgresql:///unused"
lacks libpq <memories.yaml
for case in psycopg2:libpq-dev psycopg:libpq5; do
    rm memories.yaml
    echo "${case%:*}" >base.txt
    writes "name: ${case#*:}"
done

echo "options go into the file, and wrong ones leave none"
rm memories.yaml memories_settings.py
refused "domain" --set network.domian=shop.example
refused "hosts" --provider ssh
expect 0 memories init --name store --provider ssh --set 'hosts=[one]' --set network.domain=shop.example
for part in "name: store" "provider: ssh" "domain: shop.example" "ALLOWED_HOSTS: shop.example,"; do
    contains "$(tr -d '"' <memories.yaml)" "$part"
done

project node
printf '\357\273\277{"scripts": {"start": "node a.js"}, "dependencies": {"postgres": "3"}}' >package.json
echo 'postgres(process.env.DATABASE_URL); server.listen(3000)' >a.js
writes "language: node" "web: npm start" 3000 "DATABASE_URL: postgresql:///app"
memories validate memories.yaml 2>&1 | lacks "overrides the URL"
rm memories.yaml
echo '{"scripts": {"start": "node a.js", "migrate": "knex migrate:latest"}, "dependencies": {"pg": "8", "sqlite3": "5"}}' \
    >package.json
printf '%s\n' DB_HOST=localhost DB_USER=me >.example.env
writes "release: npm run migrate" "DB_HOST: %d/.database/live" "DB_USER: app"
contains "$out" "the database file in \`keep\`"
rm memories.yaml
sed -i 's/knex migrate:latest/prisma migrate dev/' package.json
writes
lacks release <memories.yaml

project go
mkdir -p cmd/shop
echo "module example.org/shop" >go.mod
printf "package main\nfunc main() { http.ListenAndServe(address, nil) }" >cmd/shop/main.go
writes "build: go" "web: bin/shop"

project compose
echo 'services: {web: {image: "nginx:${TAG:-1}"}}' >compose.yaml
echo TAG=hush >.env
refused "memories import compose.yaml"
rm .env
writes "topology: swarmed" "name: compose" "nginx:1"
rm memories.yaml
mv compose.yaml docker-compose.yml
echo 'services: {web: {image: other}}' >docker-compose.yaml
writes "nginx:1"
