package io.millrace.cli.command;

import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The options of every command that makes a change which cannot be undone. On a terminal, such a command shows the change and asks.
 * {@code --dry-run} only shows it, and {@code --yes} makes it without a question. Without a terminal, nobody is asked.
 */
public class Confirmation {
    @Option(names = "--dry-run", order = CliCommand.SHARED_OPTION, description = "Only show what would change.")
    boolean dryRun;

    @Option(
            names = {"-y", "--yes"},
            order = CliCommand.SHARED_OPTION,
            description = "Do not ask. Only a terminal gets a question.")
    boolean yes;

    @Spec(Spec.Target.MIXEE)
    @Nullable
    CommandSpec command;

    /** For the commands that only show the change in a script, unless it has {@code --execute} or {@code --yes}. */
    public static final class WithExecute extends Confirmation {
        @Option(
                names = "--execute",
                order = CliCommand.SHARED_OPTION,
                description = "The same as --yes. Without one of them, a script changes nothing.")
        void execute(boolean isGiven) {
            yes |= isGiven;
        }

        @Override
        public boolean isDryRun() {
            return dryRun || !(yes || Terminal.isStdinTerminal());
        }

        /** For the advice after a dry run. {@code --dry-run} takes precedence over {@code --execute}. */
        public String executeOption() {
            return dryRun ? "--execute instead of --dry-run" : "--execute";
        }
    }

    public boolean isDryRun() {
        return dryRun;
    }

    /** For an option that only stops something, and so never asks. */
    public final void refuseDryRun(String option) {
        if (dryRun) {
            throw CliException.usage(option + " has no dry run. Leave out " + option + " or --dry-run.");
        }
    }

    /**
     * Asks the user at a terminal, unless this is a dry run or has {@code --yes}.
     *
     * @param change describes what will change. It is called only for a question, so scripts need no permissions for it
     * @throws CliException unless the user agrees
     */
    public final void ask(Supplier<String> change) {
        if (!dryRun && !yes && Terminal.isStdinTerminal()) {
            Terminal.confirm(
                    (change.get().stripTrailing() + "\nContinue?").strip(),
                    Objects.requireNonNull(command).commandLine().getErr());
        }
    }
}
