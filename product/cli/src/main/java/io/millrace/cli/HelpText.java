package io.millrace.cli;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Predicate;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Renders the help of a command for a terminal of 80 columns. picocli's own renderer breaks lines within words such as
 * {@code security.protocol=SSL}.
 *
 * <p>Descriptions and footers are reflowed by paragraph. Lines that begin with a space, such as examples, stay as they are.
 */
final class HelpText {
    static final int COLUMNS = 80;

    private static final String INDENT = "  ";

    private final CommandSpec command;
    private final StringBuilder text = new StringBuilder();

    private HelpText(CommandSpec command) {
        this.command = command;
    }

    static String of(CommandSpec command) {
        return new HelpText(command).render();
    }

    private String render() {
        appendParagraphs(command.usageMessage().header());
        text.append('\n').append("Usage: ").append(usage()).append('\n');
        appendSection(command.usageMessage().description());
        appendList("", arguments());
        appendList("Commands:", subcommands());
        List<OptionSpec> connection = connectionOptions();
        appendList("Options:", options(option -> !connection.contains(option)));
        appendList("Connection:", options(connection::contains));
        appendSection(command.usageMessage().footer());
        return text.toString();
    }

    private String usage() {
        String[] custom = command.usageMessage().customSynopsis();
        if (custom.length > 0) {
            return String.join("\n       ", custom);
        }
        String arguments =
                command.subcommands().isEmpty() ? String.join(" ", arguments().keySet()) + " [OPTIONS]" : "COMMAND";
        return command.qualifiedName() + ' ' + arguments.strip();
    }

    private Map<String, String> arguments() {
        Map<String, String> arguments = new LinkedHashMap<>();
        for (PositionalParamSpec argument : command.positionalParameters()) {
            String name = argument.paramLabel() + (argument.arity().max() > 1 ? "..." : "");
            arguments.put(name, String.join(" ", argument.description()));
        }
        return arguments;
    }

    private Map<String, String> subcommands() {
        Map<String, String> subcommands = new LinkedHashMap<>();
        command.subcommands()
                .forEach((name, subcommand) -> subcommands.put(
                        name,
                        String.join(
                                " ", subcommand.getCommandSpec().usageMessage().header())));
        return subcommands;
    }

    /** Those of {@link ClientOptions}, which many commands share. */
    private List<OptionSpec> connectionOptions() {
        CommandSpec client = command.mixins().get("client");
        return client == null ? List.of() : client.options();
    }

    private Map<String, String> options(Predicate<OptionSpec> filter) {
        Map<String, String> options = new LinkedHashMap<>();
        command.options().stream()
                .filter(filter)
                .sorted(Comparator.comparingInt(OptionSpec::order))
                .forEach(option -> options.put(label(option), String.join(" ", option.description())));
        return options;
    }

    /** "-p, --partitions N", or "    --json" where there is no short name. */
    private static String label(OptionSpec option) {
        String names = String.join(", ", option.names());
        String value = option.arity().max() > 0 ? ' ' + option.paramLabel() : "";
        return (names.startsWith("--") ? "    " : "") + names + value;
    }

    private void appendList(String heading, Map<String, String> entries) {
        if (entries.isEmpty()) {
            return;
        }
        text.append('\n').append(heading.isEmpty() ? "" : heading + '\n');
        int width = entries.keySet().stream().mapToInt(String::length).max().orElse(0) + INDENT.length();
        entries.forEach((name, description) -> {
            text.append(INDENT).append(name).append(" ".repeat(width - name.length()));
            appendWrapped(description, INDENT.length() + width);
        });
    }

    private void appendSection(String... lines) {
        if (lines.length > 0) {
            text.append('\n');
            appendParagraphs(lines);
        }
    }

    private void appendParagraphs(String... lines) {
        var paragraph = new StringJoiner(" ");
        for (String line : String.join("\n", lines).split("\n", -1)) {
            boolean isVerbatim = line.isEmpty() || line.startsWith(" ");
            if (isVerbatim) {
                appendParagraph(paragraph.toString());
                paragraph = new StringJoiner(" ");
                text.append(line).append('\n');
            } else {
                paragraph.add(line);
            }
        }
        appendParagraph(paragraph.toString());
    }

    private void appendParagraph(String paragraph) {
        if (!paragraph.isEmpty()) {
            appendWrapped(paragraph, 0);
        }
    }

    /** Appends text from this column on, and breaks lines at spaces only. */
    private void appendWrapped(String words, int indent) {
        int column = indent;
        for (String word : words.split(" ", -1)) {
            if (column > indent && column + 1 + word.length() > COLUMNS) {
                text.append('\n').append(" ".repeat(indent));
                column = indent;
            }
            text.append(column > indent ? " " : "").append(word);
            column += (column > indent ? 1 : 0) + word.length();
        }
        text.append('\n');
    }
}
