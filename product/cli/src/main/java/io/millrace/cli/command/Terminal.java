package io.millrace.cli.command;

/** Tells whether stdin and stderr are terminals. The launcher checks it, because {@link System#console} would load a line editor. */
public final class Terminal {
    private Terminal() {}

    /** Prints a hint to stderr if the input is typed in a terminal. */
    public static void hint(String text) {
        if (isStdinTerminal()) {
            System.err.println(text);
        }
    }

    public static boolean isStdinTerminal() {
        return Boolean.getBoolean("millrace.stdin.terminal");
    }

    public static boolean isStderrTerminal() {
        return Boolean.getBoolean("millrace.stderr.terminal");
    }
}
