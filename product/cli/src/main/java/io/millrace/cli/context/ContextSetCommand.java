package io.millrace.cli.context;

import io.millrace.cli.command.Contexts;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.ResultCommand;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code millrace context set}. */
@Command(
        name = "set",
        header = "Create or change a context.",
        description = "Saves address and login in a file that only you can read. Settings that you do not name stay.",
        footer = """
        Examples:
          millrace context set local --bootstrap 127.0.0.1:9092
          millrace context set prod --client-config admin.properties\
        """)
final class ContextSetCommand extends ResultCommand {
    @Parameters(paramLabel = "NAME", description = "Name of the context.")
    String name = "";

    @Mixin
    ContextOptions options = new ContextOptions();

    @Override
    public Integer call() {
        Contexts contexts = Contexts.ofUser();
        Map<String, String> settings = options.applyTo(contexts, name);
        String address = settings.getOrDefault(ContextOptions.BOOTSTRAP, "");
        contexts.save(name, settings);
        printResult(
                "Saved context " + name + " for " + address + ". Use it with --context " + name
                        + " or 'millrace context use " + name + "'.",
                "context",
                name,
                "bootstrap",
                address,
                "file",
                contexts.file(name).toString());
        return ExitCode.DONE;
    }
}
