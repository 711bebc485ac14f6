# bash completion for holdfast. The candidates come from `holdfast --complete`.

_holdfast() {
    local words=() word previous=
    # bash splits words at "=" and ":". Drop the "=" of "--output=json", so that the value follows its option, and join
    # "HOST:PORT" again.
    for word in "${COMP_WORDS[@]:1:COMP_CWORD}"; do
        if [[ ${#words[@]} -gt 0 && ($word =~ ^:+$ || $previous =~ ^:+$) ]]; then
            words[${#words[@]} - 1]+=$word
        elif [ "$word" != = ]; then
            words+=("$word")
        fi
        previous=$word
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
