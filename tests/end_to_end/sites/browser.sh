#!/bin/sh
# browser.sh - Chromium holds eight event streams of a site open, which HTTP/1.1 would not allow, and still loads a page
# shellcheck disable=SC2016 # $PORT is for the node
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/own_site.sh"

for program in chromium chromedriver; do
    command -v $program >/dev/null || skip "$program is not installed (apt-get install chromium chromium-driver)"
done
"$srcdir/tests/end_to_end/lib/haproxy-has-http2" || skip "sites offer no HTTP/2 with this HAProxy"
prepare_own_site "$@"
cat >shop.yaml <<'END'
topology: standalone
provider: local
name: shop
config:
  isolation: process
  update: {watch_s: 0}
  network: {sites: [{names: [shop.test, www.shop.test], redirect_to: shop.test, certificate: "secret:site"}]}
  workload: {directory: ./app, services: {web: python3 pages.py %a $PORT}}
END
deploy_own_site shop.yaml

PYTHONPATH=$srcdir/tests/end_to_end/server python3 -B - "$address" <<'END'
import sys

import browser

browser.FLAGS += [f"--host-resolver-rules=MAP *shop.test {sys.argv[1]}, MAP * ~NOTFOUND", "--ignore-certificate-errors"]
with browser.Browser() as page:
    page.open("https://www.shop.test/first?a=b")
    assert page.value("location.href") == "https://shop.test/first?a=b"
    page.value("""window.streams = Array.from({length: 8}, (_, number) =>
        Object.assign(new EventSource(`/events/${number}`), {onmessage(event) { this.heard = event.data; }})), null""")
    page.wait_for("streams.every(stream => stream.heard == 'first')")
    page.value("document.body.append(Object.assign(document.createElement('iframe'), {src: '/second'}))")
    page.wait_for("frames[0].document.title == '/second' && frames[0].document.readyState == 'complete'")
    loaded = page.value("frames[0].performance.getEntriesByType('navigation')[0].toJSON()")
    assert loaded["nextHopProtocol"] == "h2" and loaded["encodedBodySize"] < loaded["decodedBodySize"], loaded
    assert page.value("streams.every(stream => stream.readyState == EventSource.OPEN)")
END
expect 0 memories delete shop
