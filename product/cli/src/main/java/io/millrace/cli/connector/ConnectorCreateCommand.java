package io.millrace.cli.connector;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace connector create}. */
@Command(
        name = "create",
        header = "Create a connector, and wait until it runs.",
        description = "The file has JSON as for the REST API of Kafka Connect, or properties.",
        footer = """
            Examples:
              millrace connector create shop-db.json
              millrace connector create shop-db.json --replace\
            """)
final class ConnectorCreateCommand extends ConnectorSubcommand {
    @Parameters(paramLabel = "FILE", description = "The configuration, or - for JSON on stdin.")
    Path file = Path.of("");

    @Option(
            names = "--replace",
            description = "If the connector exists, change its configuration. It keeps its offsets.")
    boolean replace;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "A setting, instead of that in the file. Other users of this machine can see it.")
    Map<String, String> settings = new LinkedHashMap<>();

    @Override
    void run(ConnectorClient connectors) {
        ConnectorFile read = ConnectorFile.read(file, settings);
        printState(connectors.put(read.name(), read.config(), replace));
    }
}
