#!/bin/sh
# azure.sh - the provider azure builds from its tarball, and passes its checks against the simulator
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/kit/tarballs/lib.sh"
. "$srcdir/tests/end_to_end/lib/azure.sh"

cloud_alone
start_azure
export AZURE_DEFAULTS_LOCATION="$cloud_region"
install_sdk

install_tarball provider-azure
check_cloud
