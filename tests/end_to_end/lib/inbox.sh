# inbox.sh - a webhook and a sendmail that keep what they get; sourced after agent.sh
#
# $inbox_url/NAME is a webhook, whose notices are the lines of $inbox/NAME (see inbox.py). Each mail is a file in
# $inbox/ADDRESS. sendmail exits with the code in $inbox/sendmail.status, if that exists.

command -v python3 >/dev/null || skip "python3 is not here to be a webhook"

inbox=$test_dir/inbox
mkdir -p "$inbox/bin"
cat >"$inbox/bin/sendmail" <<END
#!/bin/sh
[ "\$1 \$2 \$#" = '-i -- 3' ] || exit 64
[ ! -e '$inbox/sendmail.status' ] || { echo 'sendmail: not now' >&2; exit "\$(cat '$inbox/sendmail.status')"; }
mkdir -p "$inbox/\$3"
cat >"$inbox/\$3/.new" && mv "$inbox/\$3/.new" "$inbox/\$3/\$(date +%s%N)"
END
chmod +x "$inbox/bin/sendmail"
PATH=$inbox/bin:$PATH

python3 "$srcdir/tests/end_to_end/lib/inbox.py" "$inbox" &
inbox_pid=$!
end_inbox() { kill "$inbox_pid"; }
at_exit end_inbox
wait_until 20 test -s "$inbox/port"
inbox_url=http://127.0.0.1:$(cat "$inbox/port")

# notices NAME KEY - the states of those that this webhook has taken, in one line. KEY is a regular expression.
notices() { [ ! -e "$inbox/$1" ] || awk -v key="^($2)\$" '$3 ~ key { print $2 }' "$inbox/$1" | paste -sd ' ' -; }
# notices_are NAME KEY STATES
notices_are() { [ "$(notices "$1" "$2")" = "$3" ]; }

# mails ADDRESS TEXT - how many have it in their subjects
mails() { cat "$inbox/$1"/* 2>/dev/null | grep '^Subject:' | grep -cF -- "$2" || :; }
# mails_are ADDRESS TEXT COUNT
mails_are() { [ "$(mails "$1" "$2")" = "$3" ]; }
