# shellcheck shell=sh
# tests/run tests/replay/replay.sh REPORT [SIMULATED] - replays the report of a trial: see HACKING.md. It is not a test
#
# SIMULATED is a report from the simulator, for the shapes of its replies. Without it, a short trial is run there first.
. "${srcdir:-.}/tests/env.sh"
[ $# -eq 1 ] || [ $# -eq 2 ] || fail "usage: tests/run tests/replay/replay.sh REPORT [SIMULATED]"
[ -z "$SANITIZE" ] || skip "Python can't load a provider with sanitizers"

if [ $# -eq 1 ]; then
    cloud=$(python3 -c 'import json, sys; print(json.load(open(sys.argv[1]))["provider"])' "$1" 2>/dev/null) || :
    case $cloud in aws | azure | gcp) ;; *) fail "$1 is not the report of a trial on aws, azure or gcp" ;; esac
    # shellcheck source=tests/end_to_end/lib/aws.sh
    . "$srcdir/tests/end_to_end/lib/$cloud.sh"
    cloud_machines "$@"
    "start_$cloud"
    set -- "$1" "$test_dir/simulated.json"
    expect 0 memories doctor "$cloud" --region "$cloud_region" --trial --yes --report "$2"
fi
python3 "$srcdir/tests/replay/replay.py" "$@" || has_told_why=$?
exit "${has_told_why:-0}"
