package io.millrace.cli.command;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;

/** Tells whether stdin and stderr are terminals. The launcher checks it, because {@link System#console} would load a line editor. */
public final class Terminal {
    private Terminal() {}

    /** Prints a hint to stderr if the input is typed in a terminal. */
    public static void hint(String text) {
        if (isStdinTerminal()) {
            System.err.println(text);
        }
    }

    /**
     * Asks before a deletion. The caller checks that the user is at a terminal.
     *
     * @throws CliException unless the user agrees
     */
    public static void confirmDeletion(String question, PrintWriter err) {
        err.print(question + " [y/N] ");
        err.flush();
        String answer;
        try {
            answer = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine();
        } catch (IOException e) {
            throw CliException.failed(
                    "Cannot read the answer: " + e.getMessage() + ". --yes deletes without asking.", e);
        }
        if (answer == null || !answer.strip().matches("(?i)y|yes")) {
            throw CliException.failed("Nothing was deleted.");
        }
    }

    public static boolean isStdinTerminal() {
        return Boolean.getBoolean("millrace.stdin.terminal");
    }

    public static boolean isStderrTerminal() {
        return Boolean.getBoolean("millrace.stderr.terminal");
    }
}
