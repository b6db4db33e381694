# shellcheck shell=sh
# ssh_objects.sh - objects as files below a directory, in the layout of operations/place/directory.c
#
# objects.c adds a call of `begin`, and one for each operation, which answers with a line and the bytes that this names:
#
#     OUTCOME BYTES_THAT_FOLLOW SIZE_OR_TIME VERSION
#
# The line `end` confirms them. What is written comes from the standard input, one part after the other.
set -ef
export LC_ALL=C
draft=
trap '[ -z "$draft" ] || rm -f "$draft"' EXIT

say() { printf '%s 0 0 -\nend\n' "$1"; }
try_again() { echo "$1" >&2 && exit 75; }

# Unlike `test`, it fails if it may not look.
exists() {
    said=$(ls -d "$1" 2>&1) || case $said in
    *'No such file'*) return 1 ;;
    *) echo "$said" >&2 && exit 1 ;;
    esac
}

# begin DIRECTORY WAS_SEEN. The line end parts the answer from what the login's startup files print.
begin() {
    root=$1 mode=700
    if exists "$root/"; then
        mode=$(stat -L -c %a "$root")
        printf '\nmemories-objects seen\n'
    elif [ "$2" = true ]; then
        try_again "the directory is gone"
    elif exists "${root%/*}/"; then
        printf '\nmemories-objects\n'
    else
        echo "there is no directory ${root%/*}/" >&2 && exit 1
    fi
    umask "$(printf %03o $((0777 & ~0$mode)))"
}

make_folder() {
    [ "$1" = "$root" ] || make_folder "${1%/*}"
    [ -d "$1" ] || { mkdir "$1" || [ -d "$1" ] || exit 1; sync "${1%/*}/"; }
}

# store NAME MARK OFFSET BYTES create|upload|more. OFFSET is a multiple of 64 KiB. A part may come twice.
store() {
    file=$root/$1
    draft=${file%/*}/.memories-draft-$2
    [ "$3" != 0 ] || { make_folder "${file%/*}"; : >>"$draft"; }
    [ -f "$draft" ] || { say unknown; exit; }
    if [ "$4" != 0 ]; then
        dd of="$draft" ibs="$4" count=1 iflag=fullblock obs=65536 seek=$(($3 / 65536)) conv=notrunc status=none
    fi
    if [ "$(stat -c %s "$draft")" -ge $(($3 + $4)) ]; then
        publish "$5"
    else
        [ "$3" = 0 ] || draft=
        try_again "the connection was cut"
    fi
}

# Each part is synced, so that the last one of a large file takes no longer than the others.
publish() {
    outcome='done'
    sync "$draft"
    case $1 in
    create)
        ln -T "$draft" "$file" || { [ -f "$file" ] || exit 1; outcome=exists; }
        rm -f "$draft"
        ;;
    upload) mv -f -T "$draft" "$file" ;;
    esac
    draft=
    sync "${file%/*}"
    say $outcome
}

# fetch NAME OFFSET MOST_BYTES
fetch() {
    file=$root/$1
    if ! exists "$file" || [ ! -f "$file" ] || [ -h "$file" ]; then
        say absent
        return
    fi
    facts=$(stat -c '%s %i.%Y.%s' "$file")
    bytes=$((${facts% *} - $2))
    bytes=$((bytes < 0 ? 0 : bytes > $3 ? $3 : bytes))
    {
        echo "done $bytes $facts"
        tail -c +$(($2 + 1)) | head -c $bytes
    } <"$file"
    [ "$(stat -c '%s %i.%Y.%s' "$file")" = "$facts" ] || try_again "$1 has changed while it was read"
    echo end
}

# delete NAME
delete() {
    file=$root/$1
    if exists "$file"; then
        rm -f "$file"
        sync "${file%/*}"
    fi
    while file=${file%/*} && [ "$file" != "$root" ] && rmdir "$file" 2>/dev/null; do :; done
    say 'done'
}

# While others write, one reading may show a file and miss an older one.
read_names() {
    before=
    for _ in 1 2 3 4 5 6 7 8; do
        names=$(find "./$1" -mindepth 1 \( -name '.*' -o -name '*[!A-Za-z0-9._-]*' \) -prune -o -type f -print)
        [ "$names" != "$before" ] || break
        before=$names
    done
}

# list FOLDER AFTER_NAME MOST_OBJECTS: a line "BYTES TIME ./NAME" for each
list() (
    now=$(date +%s) lines=
    if exists "$root/$1"; then
        cd "$root"
        find "./$1" -type f -name '.memories-draft-*' -mmin +1440 -exec rm -f {} + 2>/dev/null || :
        read_names "$1"
        names=$(echo "$names" | sort | awk -v after="./$2" -v most="$3" '$0 > after && count++ < most')
        # shellcheck disable=SC2086 # the names have no spaces
        [ -z "$names" ] || lines=$(stat -c '%s %Y %n' $names)
    fi
    printf 'done %d %d -\n%send\n' ${#lines} "$now" "$lines"
)
