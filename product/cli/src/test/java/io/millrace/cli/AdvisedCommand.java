package io.millrace.cli;

import static io.millrace.cli.AdviceTexts.COMPUTED;

import io.millrace.cli.command.CliException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * A command that a text proposes.
 *
 * @param words those after "millrace", as a shell would split them
 * @param mayBePartial whether the text only refers to the command, so that its arguments may be missing
 */
record AdvisedCommand(List<String> words, boolean mayBePartial) {
    /** Not the user, image, release or StatefulSet of that name, and not the start of a regular expression. */
    private static final Pattern START = Pattern.compile(
            "(?<![\\w/.@^-])(?<!-u |--name |statefulset |/millrace )(?:\\./|bin/)?millrace (?!millrace)(?=[a-z]|--[a-z])");

    private static final Pattern WORD =
            Pattern.compile("(?:[ \\t]|\\\\\\n)*((?:'[^']*'|\"(?:\\\\.|[^\"\\\\])*\"|[^\\s'\"`])+)");
    private static final Pattern SHELL_SYNTAX = Pattern.compile("[|&#(].*|\\d?>.*|<+(?![A-Za-z]+>).*");
    private static final Pattern PLACEHOLDER = Pattern.compile("[A-Z][A-Z_]*(\\.\\.\\.)?|<\\w+>");
    private static final Set<String> FURTHER_WORDS = Set.of("...", "…", "[OPTIONS]", "COMMAND");
    private static final String ANY_VALUE = "PLACEHOLDER";

    /** A command ends with the quotes around it, or else with its line, its sentence or its part of a pipeline. */
    static List<AdvisedCommand> in(String text, boolean isReference) {
        List<AdvisedCommand> commands = new ArrayList<>();
        for (Matcher start = START.matcher(text); start.find(); ) {
            String rest = text.substring(start.end());
            String before = text.substring(Math.max(0, start.start() - 1), start.start());
            boolean isQuoted = before.matches("['`\"]");
            if (before.equals("(")) {
                rest = rest.replaceFirst("(?s)\\).*", "");
            } else if (isQuoted) {
                Matcher end = Pattern.compile("(?<![ =])" + before + "(?!\\w)| " + before + "(?![^\\s,.)])")
                        .matcher(rest);
                rest = (end.find() ? rest.substring(0, end.start()) : rest).replace('\n', ' ');
            }
            commands.add(new AdvisedCommand(words(rest, isQuoted), isQuoted && isReference));
        }
        return commands;
    }

    private static List<String> words(String text, boolean isQuoted) {
        List<String> words = new ArrayList<>();
        Matcher next = WORD.matcher(text);
        while (next.lookingAt() && !SHELL_SYNTAX.matcher(next.group(1)).matches()) {
            String word = next.group(1);
            boolean isLast = word.matches("(?s).*[;)]") || (!isQuoted && word.matches("(?s).*([^.]\\.|[,:])"));
            // A computed part at the end of an option or a command's name adds further words.
            String bare = (isLast ? word.substring(0, word.length() - 1) : word).replaceAll("['\"]", "");
            if (bare.matches("(--)?[a-z][a-z-]*[a-z]" + COMPUTED + '+')) {
                words.addAll(List.of(bare.replace(COMPUTED, ""), COMPUTED));
            } else {
                words.add(FURTHER_WORDS.contains(bare) ? COMPUTED : bare);
            }
            if (isLast && !(word.endsWith(".") && isValueWithDot(text, next.end()))) {
                break;
            }
            next.region(next.end(), text.length());
        }
        return words;
    }

    /** A prefix such as "billing." ends with a dot, and an option or a setting may follow it. */
    private static boolean isValueWithDot(String text, int end) {
        return text.substring(end).matches("(?s) +(--|[a-z.]+=).*");
    }

    /** Returns why the program would refuse the command. A computed part can be any value, or any further words. */
    Optional<String> problem(CommandLine program) {
        List<String> arguments = new ArrayList<>(words);
        arguments.replaceAll(word -> PLACEHOLDER.matcher(word).matches() ? ANY_VALUE : word);
        if (arguments.getFirst().equals("help")) {
            arguments.removeFirst();
            arguments.remove(ANY_VALUE);
            arguments.add("--help");
        }
        return arguments.getFirst().equals("start")
                ? problemOfStart(arguments.subList(1, arguments.size()))
                : problem(program.parseArgs(arguments.toArray(String[]::new)));
    }

    private static Optional<String> problemOfStart(List<String> arguments) {
        List<String> known = new ArrayList<>();
        for (String word : arguments) {
            String option = known.isEmpty() ? "" : known.getLast();
            if (option.equals("--set") && !word.contains("=")) {
                known.add(isUnknown(word) ? "key=value" : word);
            } else if (!word.startsWith(COMPUTED) || option.matches("--(?!insecure|container).*")) {
                known.add(word);
            }
        }
        try {
            var _ = StartOptions.parse(known);
            return Optional.empty();
        } catch (CliException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private Optional<String> problem(ParseResult result) {
        List<Exception> errors = new ArrayList<>();
        List<String> unmatched = new ArrayList<>();
        for (ParseResult part = result; part != null; part = part.subcommand()) {
            errors.addAll(part.errors());
            unmatched.addAll(part.unmatched());
        }
        Optional<String> unknown =
                unmatched.stream().filter(word -> !word.contains(COMPUTED)).findFirst();
        if (unknown.isPresent()) {
            return Optional.of("Unknown command, option or argument '" + unknown.get() + "'");
        }
        boolean mayLackWords = mayBePartial || !unmatched.isEmpty();
        return errors.stream()
                .filter(error -> !(error instanceof UnmatchedArgumentException))
                .filter(error -> error instanceof MissingParameterException
                        ? !mayLackWords
                        : !isUnknown(String.valueOf(error.getMessage())))
                .map(error -> String.valueOf(error.getMessage()))
                .findFirst();
    }

    /** Lets a placeholder stand for a number. */
    static void acceptPlaceholders(CommandLine program) {
        ITypeConverter<Integer> ints = text -> isUnknown(text) ? 1 : Integer.parseInt(text);
        ITypeConverter<Long> longs = text -> isUnknown(text) ? 1 : Long.parseLong(text);
        program.registerConverter(int.class, ints)
                .registerConverter(Integer.class, ints)
                .registerConverter(long.class, longs)
                .registerConverter(Long.class, longs);
    }

    private static boolean isUnknown(String text) {
        return text.contains(COMPUTED) || text.contains(ANY_VALUE);
    }

    @Override
    public String toString() {
        return "millrace " + String.join(" ", words);
    }
}
