#!/bin/sh
# limits.sh [GATEWAYS] - neither crashes, nor a full disk, nor a crowd, nor a false peer cost orders.
. "$srcdir/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/acme_gateways.sh"
prepare_site 7776000
for name in shop.test full.test crash.test crowd.test; do set_records a $name $front; done

# The gateways find this script for lego, which runs a hook after an order.
mkdir "$test_dir/bin"
hook=$test_dir/hook
cat >"$test_dir/bin/lego" <<END
#!/bin/sh
[ ! -e "$test_dir/version" ] || exec cat "$test_dir/version"
"$(command -v lego)" "\$@" || exit
case "\$*" in *--csr*) . "$hook" ;; esac
END
chmod +x "$test_dir/bin/lego"
PATH=$test_dir/bin:$PATH

members=1 names=full.test state=$test_dir/1/state
mkdir -p "$state"
mount -t tmpfs -o size=64k state "$state"
unmount_state() { umount -l "$state"; }
at_exit unmount_state
echo 'lego version 6.0.0 linux/amd64' >"$test_dir/version"
start_gateway 1
await_problem 1 client "neither version 4 nor 5"
echo "cat /dev/zero >'$state/filler' 2>/dev/null || :" >"$hook"
sh "$hook"
rm "$test_dir/version"
await_problem 1 client "No space left on device"
has_ordered 0 "the disk is full"
rm "$state/filler"
await 1 '.not_after != null and .cause == "client"'
serves 1
stop_gateway 1 KILL
rm "$state/filler"
start_gateway 1
await 1 '.failures == 1'
stop_gateway 1
has_ordered 1 "the disk fills up during the order"

# Each start has other settings, which ends the backoff, and each certificate is lost.
names=crash.test
echo "echo \$\$ >'$test_dir/issued'; exec sleep 900" >"$hook"
has_ended() { ! grep -qs '^State:.[RSD]' "/proc/$1/status"; }
for round in 1 2 3 4 5 6 7; do
    edit=".acme.email = \"$round@shop.test\""
    start_gateway 1
    if [ $round -le 4 ]; then
        wait_until 60 test -s "$test_dir/issued"
        read -r client <"$test_dir/issued"
        rm "$test_dir/issued"
    else
        await 1 '.failures == 4 and .next_try > now + 41 * 3600'
    fi
    stop_gateway 1 KILL
    wait_until 10 has_ended "$client"
done
members='1 2'
each start_gateway
await 2 '.failures == 4 and .next_try > now + 41 * 3600'
has_ordered 4 "seven crashes, and a new gateway"

: >"$hook"
names=shop.test edit=.
tell_gateway 1 drain
each configure
each await_certificate
has_ordered 1 "another site, while the first gateway drains"
lacks "shop.test: is being ordered" "$test_dir/1/log"
tell_gateway 1 serve

# Gateway 4 has a newer chain for the site's key, which nobody trusts, and lacks the peers' key.
load_site
end=$(certificate 1 .not_after)
record=$(grep -l '"names":."shop.test"' "$state"/*.json)
mkdir -p "$test_dir/4/state"
jq --arg chain "$(openssl req -x509 -key "$keys/shop.test.key" -subj /CN=shop.test -days 900)" '.chain = $chain' "$record" \
    >"$test_dir/4/state/${record##*/}"
members='1 2 3 4' edit='.acme.peer_key = .acme.thumbprint'
start_gateway 4
await 4 ".not_after > $end"
edit=.
start_gateway 3
equal "$(certificate 3 .not_after)" "$end"
serves 3
end_case 0 "a forged chain"

each stop_gateway KILL
members=$(seq -s ' ' "${1:-6}") names=crowd.test
each launch_gateway
each await_certificate
has_ordered 1 "${1:-6} gateways start together"
each stop_gateway KILL
