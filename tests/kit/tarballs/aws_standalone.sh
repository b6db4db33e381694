#!/bin/sh
# aws_standalone.sh - a cloud and a topology build from their tarballs, pass their checks, and deploy with the installed core
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/kit/tarballs/lib.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"

cloud_alone
refuse_logins
start_aws
install_sdk
cloud_config site ''
printf '%s\n' server gateway agent provider-aws topology-standalone >"$imagedir/omitted" # as a partial build installs it

install_tarball topology-standalone
expect 0 memories-plugin check "$plugin"
expect 4 memories plan site.yaml
contains "$err" "built without the provider aws"

cloud_forget
install_tarball provider-aws
cloud_is calls '[]' # `make check` must not use the credentials that it finds
check_cloud
check_same_plan site.yaml

expect 0 memories deploy --no-wait --name site site.yaml
has_instance() { [ "$(cloud_ask 'len(state.get("instance", []))')" = 1 ]; }
wait_until 60 has_instance
gone site

expect 0 make -C "$unpacked" uninstall
equal "$(ls "$plugindir")" topology-standalone.so
