package io.millrace.cli.command;

import io.millrace.cli.output.JsonText;
import io.millrace.system.UntrustedText;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** A command that prints its result as text, or as JSON with {@code --json}. */
public abstract class ResultCommand extends CliCommand {
    @Option(names = "--json", order = SHARED_OPTION + 1, description = "Print JSON for programs, one object per line.")
    protected boolean json;

    /**
     * Prints one line of text, or one JSON object with {@code --json}.
     *
     * @param fields of the object: name, value, name, value...
     */
    protected final void printResult(String line, @Nullable Object... fields) {
        printTextOrJson(line + '\n', JsonText.object(fields));
    }

    /**
     * Returns whether to make a change that cannot be undone. In a dry run, it prints the change as the result and returns false.
     *
     * @param fields further ones for the JSON of a dry run: name, value, name, value...
     * @throws CliException if the user is asked and does not agree
     */
    protected final boolean isConfirmed(Confirmation confirmation, Supplier<String> change, Object... fields) {
        confirmation.ask(change);
        if (confirmation.isDryRun()) {
            String text = change.get().stripTrailing();
            Map<String, @Nullable Object> object = JsonText.object("dryRun", true, "change", text);
            object.putAll(JsonText.object(fields));
            printTextOrJson(text + "\nNothing was changed.\n", object);
        }
        return !confirmation.isDryRun();
    }

    protected final void printTextOrJson(String text, Map<String, @Nullable Object> object) {
        if (json) {
            printJson(object);
        } else {
            print(text);
        }
    }

    protected final void printJson(Map<String, @Nullable Object> object) {
        print(JsonText.of(object) + '\n');
    }

    /** Escapes control characters, because results have names that clients have chosen. */
    protected final void print(String text) {
        out().print(UntrustedText.lines(text));
        out().flush();
    }
}
