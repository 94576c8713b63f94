package io.millrace.cli.schema;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.command.ResultCommand;
import io.millrace.cli.registry.RegistryConnection;
import io.millrace.cli.registry.RegistryFailures;
import io.millrace.cli.registry.RegistryOptions;
import io.millrace.formats.registry.RegistryClient;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/** A command that sends requests to a schema registry. With an external one it needs no broker. */
abstract class RegistryCommand extends ResultCommand {
    @Mixin
    ClientOptions client = new ClientOptions();

    @Mixin
    RegistryOptions registryOptions = new RegistryOptions();

    /** Returns the exit code. */
    abstract int run(RegistryClient registry) throws IOException;

    /** The subject that the user has named, or null. */
    abstract @Nullable String subject();

    @Override
    public Integer call() {
        String subject = subject();
        if (subject != null && subject.isBlank()) {
            throw CliException.usage("The subject is empty. Name one, such as orders-value.");
        }
        try (RegistryConnection connection = registryOptions.open(client)) {
            return run(connection.client());
        } catch (IOException e) {
            throw subject == null ? RegistryFailures.explain(e) : RegistryFailures.explain(e, subject);
        }
    }
}
