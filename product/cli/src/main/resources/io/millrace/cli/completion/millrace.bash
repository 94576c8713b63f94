# Completion for millrace. In ~/.bashrc: eval "$(millrace completion bash)"
_millrace() {
  local line=${COMP_LINE:0:COMP_POINT} words word
  read -ra words <<<"$line" # COMP_WORDS would split HOST:PORT
  [[ $line == *' ' ]] && words+=('')
  words=("${words[@]/#\~\//$HOME/}")
  COMPREPLY=()
  while IFS= read -r word; do
    COMPREPLY+=("$word")
  done < <(MILLRACE_BUILD=never "${words[0]}" __complete "${words[@]:1}" 2>/dev/null)
}
complete -o default -F _millrace millrace
