# shellcheck shell=sh disable=SC2154 # srcdir, builddir: of tests/env.sh
# site.sh - leaves shop.sh's site running on the server, behind ufw; sourced
#
# The first test of a build deploys it, and saves the machine in MEMORIES_VM_DIR/site. The others begin from there.
. "$srcdir/tests/vm/shop.sh"

deploy_site() {
    write_project
    vm_create
    vm_boot
    on_vm 'ufw allow 22/tcp && ufw allow 80/tcp && ufw allow 443/tcp && ufw --force enable' >/dev/null
    deploy
    on_vm sync
}

saved_site=$MEMORIES_VM_DIR/site
build_digest=$(cat "$vm_image/recipe" "$srcdir"/tests/vm/machine.sh "$srcdir"/tests/vm/shop.* "$builddir"/core/.libs/*.so \
    "$builddir"/plugins/providers/ssh/.libs/*.so "$builddir"/plugins/topologies/standalone/.libs/*.so "$MEMORIES_GATEWAY_PROGRAM" | cksum)
if [ "$(cat "$saved_site/digest" 2>/dev/null)" = "$build_digest" ]; then
    cp -a "$saved_site/files/." .
    vm_resume "$saved_site"
else
    rm -rf "$saved_site"
    mkdir -p "$saved_site/files"
    deploy_site
    vm_save "$saved_site"
    cp -a app shop.yaml site.crt state "$saved_site/files"
    echo "$build_digest" >"$saved_site/digest"
fi
wait_until 60 serves first
