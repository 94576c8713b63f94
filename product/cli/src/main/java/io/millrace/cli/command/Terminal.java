package io.millrace.cli.command;

import io.millrace.system.UntrustedText;
import java.io.BufferedReader;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;

/** Tells whether stdin, stdout and stderr are terminals. The launcher checks it, because {@link System#console} would load a line editor. */
public final class Terminal {
    private Terminal() {}

    /** Prints a hint to stderr if the input is typed in a terminal. */
    public static void hint(String text) {
        if (isStdinTerminal()) {
            System.err.println(text);
        }
    }

    /** @throws CliException unless the answer is yes */
    static void confirm(String question, PrintWriter err) {
        show(UntrustedText.lines(question) + " [y/N] ", err);
        String answer;
        try {
            answer = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine();
        } catch (IOException e) {
            throw CliException.failed(
                    "Cannot read the answer: " + e.getMessage() + ". --yes goes on without asking.", e);
        }
        if (answer == null || !answer.strip().matches("(?i)y|yes")) {
            throw CliException.failed("Nothing was changed.");
        }
    }

    /** A question must reach the user also if stderr goes to a file or a pipe. */
    private static void show(String text, PrintWriter err) {
        if (!isStderrTerminal()) {
            try (var terminal = new FileOutputStream("/dev/tty")) {
                terminal.write(text.getBytes(StandardCharsets.UTF_8));
                return;
            } catch (IOException _) {
                // The process has no controlling terminal, so only stderr is left.
            }
        }
        err.print(text);
        err.flush();
    }

    /** Returns the writer for the contents of records. A terminal gets their control characters as escapes, a pipe or a file unchanged. */
    public static PrintWriter forRecords(PrintWriter out) {
        return Boolean.getBoolean("millrace.stdout.terminal") ? escaping(out) : out;
    }

    static PrintWriter escaping(PrintWriter out) {
        return new PrintWriter(out) {
            @Override
            public void write(int c) {
                write(String.valueOf((char) c));
            }

            @Override
            public void write(char[] chars, int offset, int length) {
                write(new String(chars, offset, length));
            }

            @Override
            public void write(String text, int offset, int length) {
                String escaped = UntrustedText.lines(text.substring(offset, offset + length));
                super.write(escaped, 0, escaped.length());
            }
        };
    }

    public static boolean isStdinTerminal() {
        return Boolean.getBoolean("millrace.stdin.terminal");
    }

    public static boolean isStderrTerminal() {
        return Boolean.getBoolean("millrace.stderr.terminal");
    }
}
