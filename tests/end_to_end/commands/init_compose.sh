#!/bin/sh
# init_compose.sh - the file that init writes for a manual's Compose file deploys its services, with a shared key and volume
# shellcheck disable=SC2016 # variables are for Compose and for the image
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/images.sh"
containers_alone
. "$srcdir/tests/end_to_end/lib/application.sh"
start_registry

printf '%s\n' 'RUN mkdir /uploads /pictures' 'CMD ["python3", "/server.py", "3000"]' | make_image album
push_image album acme/album:1
push_image album acme/album-thumbs:1

mkdir album
cd album || exit 1
echo '{"dependencies": {"express": "5"}}' >package.json
cat >README.md <<END
## Installation
services:
  album_site:
    image: $registry/acme/album:1
    ports: ["80:3000"]
    volumes: ["./uploads:/uploads"]
    environment: {THUMBS_URL: "http://album_thumbs:3000", THUMBS_TOKEN: "\${TOKEN:-public}", JWT_SECRET: public}
  album_thumbs:
    image: $registry/acme/album-thumbs:1
    volumes: ["./uploads:/pictures"]
    environment: {LOGINS: "site:\${TOKEN:-public}"}
END
printf right >../right
expect 0 memories init --name a --set "registries=[{server: '$registry', username: me, password: 'secret:registry'}]"
expect 0 memories deploy --secret registry=../right

# from_thumbs PATH - what the site gets when it asks the other service, at the address that it was given
from_thumbs() {
    memories exec a --service web -- python3 -c \
        'import os, sys, urllib.request as web; sys.stdout.buffer.write(web.urlopen(os.environ["THUMBS_URL"] + sys.argv[1]).read())' "$1"
}

echo "both services have the same random key"
token=$(get /proc/self/environ | tr '\0' '\n' | sed -n 's/^THUMBS_TOKEN=//p')
equal "${#token}" 32
from_thumbs /proc/self/environ | tr '\0' '\n' | finds "^LOGINS=site:$token\$"

echo "the site's own key does not reach the other service"
get /proc/self/environ | tr '\0' '\n' | finds -E '^JWT_SECRET=.{32}$'
from_thumbs /proc/self/environ | tr '\0' '\n' | finds '^JWT_SECRET=$'

echo "the site's upload reaches the other service, also after a restore"
expect 0 memories exec a --service web -- sh -c 'echo cat >/uploads/one'
equal "$(from_thumbs /pictures/one)" cat
expect 0 memories backup a ../a.backup
expect 0 memories delete a --yes
expect 0 memories deploy --from ../a.backup --secret registry=../right
equal "$(get /uploads/one) $(from_thumbs /pictures/one)" "cat cat"
