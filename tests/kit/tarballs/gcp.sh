#!/bin/sh
# gcp.sh - the provider gcp builds from its tarball, and passes its checks against the simulator
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/kit/tarballs/lib.sh"
. "$srcdir/tests/end_to_end/lib/gcp.sh"

cloud_alone
start_gcp
export GOOGLE_REGION="$cloud_region"
install_sdk

install_tarball provider-gcp
check_cloud
