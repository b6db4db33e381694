#!/bin/sh
# static_site.sh - `static`: pages, what stays hidden, cache headers, and the former version's assets
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/application.sh"
[ -x /usr/sbin/nginx ] || skip "nginx is not installed"

answers() { equal "$(get "$1" -o body -w '%{http_code} %header{cache-control}') $(head -n 1 body)" "$2"; }
forever="public, max-age=31536000, immutable"
mkdir -p app/public/docs app/public/.well-known app/public/assets app/public/empty
for file in index.html about.html docs/index.html .hidden .well-known/x assets/logo-DarkMode.png worker.mjs; do
    echo "$file" >"app/public/$file"
done
echo Ab3_xY9z >app/hash
configure "static: dist" 'build: {command: "cp -r public dist; cp hash dist/assets/index-$(cat hash).js"}'
expect 0 memories deploy a.yaml

answers / "200 no-cache index.html"
answers /about "200 no-cache about.html"
answers /docs/ "200 no-cache docs/index.html"
equal "$(get '/docs?a=1' -o /dev/null -w '%{http_code} %header{location}')" "301 /docs/?a=1"
answers /orders/john.doe "200 no-cache index.html"
answers /empty/ "200 no-cache index.html"
answers /.well-known/x "200 no-cache .well-known/x"
answers /assets/index-Ab3_xY9z.js "200 $forever Ab3_xY9z"
answers /assets/logo-DarkMode.png "200 no-cache assets/logo-DarkMode.png"
equal "$(get /worker.mjs -o /dev/null -w '%{content_type}')" "text/javascript; charset=utf-8"
for path in /.hidden /%2ehidden /docs/../.hidden /assets/gone-12345678.js /gone.mjs; do
    equal "$(get $path --path-as-is -o /dev/null -w '%{http_code} %header{cache-control}')" "404 no-cache"
done

echo "the former version's assets stay for one update; a site with a page for errors has no fallback"
echo second00 >app/hash
echo lost >app/public/404.html
expect 0 memories update a a.yaml
answers /assets/index-Ab3_xY9z.js "200 $forever Ab3_xY9z"
answers /orders "404 no-cache lost"
answers /empty/ "404 no-cache lost"
echo third000 >app/hash
expect 0 memories update a a.yaml
answers /assets/index-second00.js "200 $forever second00"
answers /assets/index-Ab3_xY9z.js "404 no-cache lost"

echo "what can't be served is refused"
expect 1 memories update a a.yaml --set workload.static=out
contains "$err" "there is no index.html in out after the build"
expect 3 memories update a a.yaml --set workload.static=../x
expect 3 memories update a a.yaml --set workload.services.web=true
answers / "200 no-cache index.html"

echo "the whole directory, without a build"
configure "static: ."
echo top >app/index.html
expect 0 memories update a a.yaml
answers / "200 no-cache top"
contains "$(get /.memories-static/site/index.html)" "404 Not Found"

echo "environment files are not served with the defaults 1.0 either"
echo hush | tee app/.env >app/prod.env
expect 0 memories update a a.yaml --set 'defaults="1.0"'
for path in /.env /prod.env; do get $path | lacks hush; done
expect 0 memories delete a
