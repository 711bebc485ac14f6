# bash completion for holdfast. The candidates come from `holdfast --complete`.

_holdfast() {
    local words=() word
    # bash splits "--output=json" into three words; drop the "=" so that the value follows its option.
    for word in "${COMP_WORDS[@]:1:COMP_CWORD}"; do
        [ "$word" = = ] || words+=("$word")
    done
    [ "${COMP_WORDS[COMP_CWORD]}" != = ] || words+=("")
    COMPREPLY=()
    while IFS=$'\t' read -r word _; do
        if [ "$word" = :files ]; then
            compopt -o default 2>/dev/null
        else
            COMPREPLY+=("$word")
        fi
    done < <("$1" --complete "${words[@]}" 2>/dev/null)
}

complete -F _holdfast holdfast
