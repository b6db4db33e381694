#compdef memories
# zsh completion for memories(1)

_memories()
{
    local line failed=1
    local -a lines described
    lines=("${(@f)$("${words[1]}" __complete "${(@)words[2,CURRENT]}" 2>/dev/null)}")
    case ${lines[1]} in
    :files)
        _files && failed=0
        ;;
    :directories)
        _files -/ && failed=0
        ;;
    esac
    for line in "${lines[@]}"; do
        [[ $line == *$'\t'* ]] && described+=("${${line%%$'\t'*}//:/\\:}:${line#*$'\t'}")
    done
    (( $#described )) && _describe -t memories memories described && failed=0
    return failed
}

_memories "$@"
