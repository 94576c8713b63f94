package io.millrace.cli;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.command.CommandErrors;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.FailureOutput;
import io.millrace.cli.command.FullDiskDetection;
import io.millrace.cli.command.TlsDetection;
import io.millrace.cli.completion.Completions;
import java.io.PrintWriter;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** Runs all commands except {@code start} with picocli, and prints their errors. */
final class CommandRunner {
    private CommandRunner() {}

    static int run(String[] args, PrintWriter out, PrintWriter err) {
        CommandLine command = commandLine(model(MillraceCommand.class, List.of(args)), out, err);
        try {
            return command.execute(args);
        } catch (OutOfMemoryError e) {
            return FailureOutput.print(CommandErrors.explain(e), command);
        }
    }

    /** Models only the subcommand that the first words name, if any: reading the annotations of all takes longer than most commands. */
    private static CommandLine model(Class<?> command, List<String> words) {
        Command annotation = command.getAnnotation(Command.class);
        for (Class<?> subcommand : annotation.subcommands()) {
            if (!words.isEmpty()
                    && subcommand.getAnnotation(Command.class).name().equals(words.getFirst())) {
                return new CommandLine(CommandSpec.create().name(annotation.name()))
                        .addSubcommand(model(subcommand, words.subList(1, words.size())));
            }
        }
        return new CommandLine(command);
    }

    /** Prints the completions of a command line, for the scripts of {@code millrace completion}. */
    static int complete(List<String> words, PrintWriter out, PrintWriter err) {
        List<String> finishedWords = words.subList(0, Math.max(0, words.size() - 1));
        CommandLine root = commandLine(model(MillraceCommand.class, finishedWords), out, err);
        try {
            Completions.of(root.getCommandSpec(), StartOptions.HELP, words).forEach(out::println);
            return ExitCode.DONE;
        } catch (RuntimeException e) {
            return FailureOutput.print(CommandErrors.explain(e), root);
        }
    }

    /** Prints the help of a command, as its {@code --help} does. Without a name it is the help of {@code millrace} itself. */
    static int help(List<String> commandNames, PrintWriter out, PrintWriter err) {
        CommandLine command = commandLine(model(MillraceCommand.class, List.of()), out, err);
        for (String name : commandNames) {
            CommandLine subcommand = command.getSubcommands().get(name);
            if (subcommand == null) {
                return FailureOutput.usageError(command, "Unknown command '" + name + "'.");
            }
            command = subcommand;
        }
        command.usage(out);
        return ExitCode.DONE;
    }

    static CommandLine commandLine(CommandLine root, PrintWriter out, PrintWriter err) {
        return root.setOut(out)
                .setErr(err)
                .setHelpSectionKeys(List.of("help"))
                .setHelpSectionMap(Map.of("help", help -> HelpText.of(help.commandSpec())))
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExecutionStrategy(CommandRunner::execute)
                .setParameterExceptionHandler(CommandRunner::handleUsageError)
                .setExecutionExceptionHandler(CommandRunner::handleFailure);
    }

    private static int execute(ParseResult arguments) {
        for (ParseResult part = arguments; part != null; part = part.subcommand()) {
            part.matchedOptionsSet().forEach(CommandRunner::warnOfRepeatedKeys);
        }
        return new CommandLine.RunLast().execute(arguments);
    }

    /** For options that take KEY=VALUE. */
    private static void warnOfRepeatedKeys(OptionSpec option) {
        if (!option.typeInfo().isMap()) {
            return;
        }
        Set<String> keys = new HashSet<>();
        for (String setting : option.originalStringValues()) {
            String key = setting.substring(0, Math.max(0, setting.indexOf('=')));
            if (!keys.add(key)) {
                option.command()
                        .commandLine()
                        .getErr()
                        .println("millrace: " + option.longestName() + " sets " + key
                                + " more than once. The last value is used.");
            }
        }
    }

    private static int handleUsageError(ParameterException e, String[] args) {
        CommandLine command = e.getCommandLine();
        command.getErr().println("millrace: " + e.getMessage());
        CommandLine.UnmatchedArgumentException.printSuggestions(e, command.getErr());
        return FailureOutput.suggestHelp(command);
    }

    private static int handleFailure(Exception e, CommandLine command, ParseResult arguments) {
        CliException failure = CommandErrors.explain(e);
        for (Object mixin : command.getMixins().values()) {
            if (mixin instanceof ClientOptions client) {
                failure = FullDiskDetection.explain(TlsDetection.explain(failure, client), client);
            }
        }
        int exitCode = FailureOutput.print(failure, command);
        if (command.getCommandSpec().findOption("--verbose") != null && arguments.hasMatchedOption("--verbose")) {
            e.printStackTrace(command.getErr());
        }
        return exitCode;
    }
}
