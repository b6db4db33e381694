# agent.sh - runs the agent beside a test; sourced after tests/env.sh

agent_log=$test_dir/agent.log
agent_pid=

# agent_clock SPEED - from now on the agent's clock runs so many times as fast, also while no agent runs
agent_clock() {
    MEMORIES_AGENT_CLOCK=$(date +%s):$1
    export MEMORIES_AGENT_CLOCK
}

# agent_clock_ahead SECONDS - for the next agent, the clock is so far ahead of this machine's; it runs twice as fast
agent_clock_ahead() { export MEMORIES_AGENT_CLOCK=$(($(date +%s) - $1)):2; }

agent_starts() { matching -c 'managing the deployments' "$agent_log"; }
agent_has_started() {
    [ "$(agent_starts)" -gt "$1" ] && return
    kill -0 "$agent_pid" || fail "the agent has ended"
    return 1
}

# agent_start [OPTION...] - $agent_env may have an option of env(1) for it
agent_start() {
    touch "$agent_log"
    starts=$(agent_starts)
    env ${agent_env:+"$agent_env"} "$MEMORIES_LIBEXEC_DIR/memories-agent" "$@" >>"$agent_log" 2>&1 </dev/null &
    agent_pid=$!
    wait_until 20 agent_has_started "$starts"
}

# agent_stop - fails unless it ends well; with sanitizers that includes that it has leaked nothing
agent_stop() {
    kill "$agent_pid"
    code=0
    wait "$agent_pid" || code=$?
    agent_pid=
    [ "$code" = 0 ] || fail "the agent has ended with $code"
}

agent_kill() {
    kill -KILL "$agent_pid"
    wait "$agent_pid" 2>/dev/null || :
    agent_pid=
}

# agent_has_logged TEXT
agent_has_logged() { grep -qF -- "$1" "$agent_log"; }

id_of() { memories list --json --name "$1" | cut -d '"' -f 4; }

# is_listed NAME STATUS
is_listed() { memories list --json | finds "\"name\":\"$1\",[^}]*\"status\":\"$2\""; }

# Each of these takes a deployment's id and one of its nodes on `local`.
directory() { echo "$MEMORIES_STATE_DIR/local/$1/nodes/$2"; }
supervisor() { cut -d' ' -f1 "$(directory "$@")/lock"; }
halt_node() { kill -STOP "$(pgrep -P "$(supervisor "$@")")"; }

# events_have ID TEXT
events_have() { memories events "$1" | finds -F -- "$2"; }
# count_events ID TEXT
count_events() { memories events "$1" | matching -cF -- "$2"; }
# events_say_over ID TEXT - whether an incident with this text has ended
events_say_over() { memories events "$1" | grep -F -- "$2" | finds 'over after'; }

end_agent() {
    [ -z "$agent_pid" ] || { kill "$agent_pid" && wait "$agent_pid"; } 2>/dev/null || :
    [ "$test_status" = 0 ] || [ ! -f "$agent_log" ] || tail -n 60 "$agent_log" | sed 's/^/agent: /' >&2
}
at_exit end_agent
