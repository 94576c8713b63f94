package io.millrace.cli;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.sql.SupervisedQuery;
import java.io.BufferedOutputStream;
import java.io.BufferedWriter;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The entry point of the program. */
public final class Main {
    /** The capacity of a pipe on Linux. */
    private static final int PIPE_BYTES = 64 << 10;

    private Main() {}

    public static void main(String[] args) {
        AddressCache.shorten();
        PrintWriter err = writer(new FileOutputStream(FileDescriptor.err));
        printMessages(UnknownEnvironmentVariables.warnings(System.getenv()), err);
        var out = new StandardOutput(new FileOutputStream(FileDescriptor.out));
        int exitCode = run(args, writer(new BufferedOutputStream(out, PIPE_BYTES)), err);
        String lostOutput = out.problem();
        if (lostOutput != null && exitCode == ExitCode.DONE && !(args.length > 0 && args[0].equals("start"))) {
            printMessages(List.of(lostOutput), err);
            exitCode = ExitCode.FAILED;
        }
        System.exit(exitCode);
    }

    /** Runs a command and returns its exit code. Output is UTF-8 in every locale. */
    public static int run(String[] args, PrintWriter out, PrintWriter err) {
        String command = args.length == 0 ? "" : args[0];
        List<String> arguments = List.of(args).subList(Math.min(1, args.length), args.length);
        int exitCode = switch (command) {
            // without picocli: reading its annotations would add a third to the start
            case "start" -> start(arguments, out, err);
            case "__complete" -> CommandRunner.complete(arguments, out, err);
            case SupervisedQuery.COMMAND -> CommandRunner.run(SupervisedQuery.awaitArguments(), out, err);
            case "help" -> help(arguments, out, err);
            default -> CommandRunner.run(args, out, err);
        };
        out.flush();
        err.flush();
        return exitCode;
    }

    private static int help(List<String> command, PrintWriter out, PrintWriter err) {
        return command.equals(List.of("start"))
                ? start(List.of("--help"), out, err)
                : CommandRunner.help(command, out, err);
    }

    private static int start(List<String> arguments, PrintWriter out, PrintWriter err) {
        try {
            StartOptions options = StartOptions.parse(arguments);
            printMessages(options.warnings(), err);
            return new StartCommand(out).run(options);
        } catch (CliException e) {
            printMessages(String.valueOf(e.getMessage()).lines().toList(), err);
            return e.exitCode();
        }
    }

    private static void printMessages(List<String> lines, PrintWriter err) {
        lines.forEach(line -> err.println("millrace: " + line));
        err.flush();
    }

    private static PrintWriter writer(OutputStream stream) {
        return new PrintWriter(new BufferedWriter(new OutputStreamWriter(stream, StandardCharsets.UTF_8)), false);
    }
}
