package io.millrace.cli.completion;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.command.Contexts;
import io.millrace.cli.command.MetadataProbe;
import io.millrace.cli.registry.RegistryConnection;
import io.millrace.cli.registry.RegistryFailures;
import io.millrace.cli.registry.RegistryOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Finds the words that can stand at the end of a command line. Without any, the shell completes file names. */
public final class Completions {
    /** Other clients choose the names of groups. One with characters of the shell must not reach the command line. */
    private static final Pattern PLAIN_WORD = Pattern.compile("(?!@)[\\w.@/+-]+");

    private static final Set<String> CONNECTION_OPTIONS =
            Set.of("--bootstrap", "--bootstrap-server", "--context", "--client-config", "--property");

    private final List<String> connection = new ArrayList<>(List.of("--timeout", "2"));
    private List<String> registry = List.of();
    private CommandSpec command;
    private @Nullable OptionSpec awaitingValue;
    private int arguments;

    private Completions(CommandSpec root) {
        command = root;
    }

    /**
     * @param startHelp has the options of {@code start}, which picocli does not know
     * @param words after the program's name. The last one is being typed, and may be empty
     */
    public static List<String> of(CommandSpec root, String startHelp, List<String> words) {
        var line = new Completions(root);
        String typed = words.isEmpty() ? "" : words.getLast();
        words.subList(0, Math.max(0, words.size() - 1)).forEach(line::read);
        Stream<String> candidates = line.command.qualifiedName().equals("millrace start") && typed.startsWith("-")
                ? Pattern.compile("--[a-z][a-z-]+").matcher(startHelp).results().map(MatchResult::group)
                : line.candidates(typed);
        return candidates
                .filter(word -> word.startsWith(typed))
                .filter(PLAIN_WORD.asMatchPredicate())
                .distinct()
                .sorted()
                .toList();
    }

    private void read(String word) {
        CommandLine subcommand = command.subcommands().get(word);
        if (awaitingValue != null) {
            if (CONNECTION_OPTIONS.contains(awaitingValue.longestName())) {
                connection.addAll(List.of(awaitingValue.longestName(), word));
            } else if (awaitingValue.longestName().equals("--registry")) {
                registry = List.of("--registry", word);
            }
            awaitingValue = null;
        } else if (subcommand != null) {
            command = subcommand.getCommandSpec();
            arguments = 0;
        } else if (word.startsWith("-")) {
            String[] parts = word.split("=", 2);
            OptionSpec option = command.optionsMap().get(parts[0]);
            awaitingValue = option != null && option.arity().min() > 0 ? option : null;
            if (awaitingValue != null && parts.length == 2) {
                read(parts[1]);
            }
        } else {
            arguments++;
        }
    }

    private Stream<String> candidates(String typed) {
        if (awaitingValue != null) {
            return values(awaitingValue, typed);
        }
        if (typed.startsWith("-")) {
            return command.options().stream().map(OptionSpec::longestName);
        }
        return Stream.concat(
                command.subcommands().keySet().stream(),
                command.positionalParameters().stream()
                        .filter(argument -> argument.index().contains(arguments))
                        .flatMap(argument -> values(argument, typed)));
    }

    private Stream<String> values(ArgSpec argument, String typed) {
        if (argument.type().isEnum()) {
            return argument.typeInfo().getEnumConstantNames().stream().map(name -> name.toLowerCase(Locale.ROOT));
        }
        return switch (argument.paramLabel().replaceAll("\\W", "")) {
            case "CONTEXT" -> Contexts.ofUser().names().stream();
            case "START" -> Stream.of("beginning", "end");
            case "TOPIC" ->
                new MetadataProbe(client())
                        .cluster().topics().stream()
                                .filter(topic -> !topic.isInternal())
                                .map(MetadataResponseTopic::name);
            case "GROUP" -> groups();
            case "SUBJECT", "REFERENCE" -> subjects(typed);
            default -> Stream.empty();
        };
    }

    private Stream<String> groups() {
        try (Admin admin = client().admin()) {
            return AdminCommand.await(admin.listGroups().valid()).stream().map(GroupListing::groupId);
        }
    }

    private Stream<String> subjects(String prefix) {
        RegistryOptions options = CommandLine.populateCommand(new RegistryOptions(), registry.toArray(String[]::new));
        try (RegistryConnection opened = options.open(client())) {
            return opened.client().subjects(prefix, false).stream();
        } catch (IOException e) {
            throw RegistryFailures.explain(e);
        }
    }

    private ClientOptions client() {
        return CommandLine.populateCommand(new ClientOptions(), connection.toArray(String[]::new));
    }
}
