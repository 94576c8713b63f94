# Completion for millrace. Save it as ~/.config/fish/completions/millrace.fish
function __millrace_complete
    set -l words (commandline -opc | string replace -r '^~/' "$HOME/")
    set -l typed (commandline -ct)
    set -l found (env MILLRACE_BUILD=never $words[1] __complete $words[2..] "$typed" 2>/dev/null)
    if set -q found[1]
        printf '%s\n' $found
    else
        __fish_complete_path "$typed"
    end
end
complete -c millrace -f -a '(__millrace_complete)'
