# bash completion for all Holdfast programs: the commands and options that --help lists, otherwise file names.
# bash loads this file by program name, so cmake --install installs it under each name.

_holdfast() {
    local word=$2 place=1 help commands options
    local -a command=("$1")
    while :; do
        help=$("${command[@]}" --help --all 2>/dev/null) || return
        commands=$(sed -n '/^Commands:$/,/^$/s/^  \(\S*\).*/\1/p' <<<"$help")
        options=$(sed -n '/^Options:$/,/^$/s/^  \(\S*\).*/\1/p' <<<"$help")
        # Descend the command tree along the arguments typed so far, up to the first option.
        [[ $place -lt $COMP_CWORD ]] && grep -qxF -- "${COMP_WORDS[place]}" <<<"$commands" || break
        command+=("${COMP_WORDS[place++]}")
    done
    if [[ $word == -* ]]; then
        mapfile -t COMPREPLY < <(compgen -W "$options" -- "$word")
    elif [[ $place -eq $COMP_CWORD ]]; then
        mapfile -t COMPREPLY < <(compgen -W "$commands" -- "$word")
    fi
}
complete -o default -F _holdfast holdfast holdfast-primary holdfast-secondary holdfast-protector holdfast-signer holdfast-relayer holdfast-sidecar holdfast-sim
