package io.millrace.cli.schema;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.command.ResultCommand;
import io.millrace.cli.registry.RegistryConnection;
import io.millrace.cli.registry.RegistryFailures;
import io.millrace.cli.registry.RegistryOptions;
import io.millrace.formats.parser.SchemaParser;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.formats.registry.SchemaSource;
import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.SchemaType;
import java.io.IOException;
import java.util.Optional;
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

    /** The risk of a Protobuf file with a map before a nested message. */
    static Optional<String> warning(SchemaSource source, RegistryClient registry) {
        if (source.type() != SchemaType.PROTOBUF || !source.text().contains("map")) {
            return Optional.empty();
        }
        try {
            return SchemaParser.parse(registry.withImports(source)).warning();
        } catch (IOException | InvalidSchemaException e) {
            return Optional.of("Cannot check the order of maps and nested messages: " + e.getMessage());
        }
    }

    static void refuseAmbiguous(SchemaFile file, Optional<String> ambiguity) {
        if (ambiguity.isPresent()) {
            throw CliException.usage(file.name() + ": " + ambiguity.get());
        }
    }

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
