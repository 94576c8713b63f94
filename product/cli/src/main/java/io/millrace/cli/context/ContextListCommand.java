package io.millrace.cli.context;

import io.millrace.cli.command.Contexts;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.ResultCommand;
import io.millrace.cli.output.JsonText;
import io.millrace.cli.output.Table;
import io.millrace.formats.registry.HttpRegistryTransport;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.CommonClientConfigs;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/** {@code millrace context list}. */
@Command(name = "list", header = "List contexts, without their passwords.", footer = """
        Examples:
          millrace context list\
        """)
final class ContextListCommand extends ResultCommand {
    @Override
    public Integer call() {
        Contexts contexts = Contexts.ofUser();
        List<String> names = contexts.names();
        String current = contexts.current().orElse("");
        var table = new Table("CONTEXT", "CURRENT", "BOOTSTRAP", "PROTOCOL", "REGISTRY");
        for (String name : names) {
            Map<String, String> settings = contexts.read(name);
            String address = settings.get(ContextOptions.BOOTSTRAP);
            String protocol = settings.getOrDefault(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG, "PLAINTEXT");
            String registry = registry(settings.getOrDefault(HttpRegistryTransport.URL, ""));
            table.row(name, name.equals(current) ? "*" : "", address, protocol, registry);
            if (json) {
                printJson(JsonText.object(
                        "context",
                        name,
                        "current",
                        name.equals(current),
                        "bootstrap",
                        address,
                        "protocol",
                        protocol,
                        "registry",
                        registry));
            }
        }
        if (!json) {
            print(
                    names.isEmpty()
                            ? "There are no contexts. Create one with 'millrace context set NAME -b HOST:PORT'.\n"
                            : table.text());
        }
        return ExitCode.DONE;
    }

    /** Null for the registry of the cluster. */
    private static @Nullable String registry(String url) {
        try {
            return url.isBlank() ? null : HttpRegistryTransport.withoutLogin(url);
        } catch (IllegalArgumentException mayContainPassword) {
            return "(invalid URL)";
        }
    }
}
