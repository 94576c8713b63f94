# Completion for millrace. In ~/.zshrc, after compinit: eval "$(millrace completion zsh)"
_millrace() {
  local -a typed found
  typed=("${(@Q)words[1,CURRENT]}")
  typed=("${(@)typed/#\~\//$HOME/}")
  found=(${(f)"$(MILLRACE_BUILD=never "$typed[1]" __complete "${(@)typed[2,-1]}" 2>/dev/null)"})
  if (( $#found )); then compadd -a found; else _files; fi
}
compdef _millrace millrace
