package io.millrace.cli.context;

import io.millrace.cli.command.Contexts;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.ResultCommand;
import io.millrace.cli.output.JsonText;
import io.millrace.cli.output.Table;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.CommonClientConfigs;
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
        var table = new Table("CONTEXT", "CURRENT", "BOOTSTRAP", "PROTOCOL");
        for (String name : names) {
            Map<String, String> settings = contexts.read(name);
            String address = settings.get(ContextSetCommand.BOOTSTRAP);
            String protocol = settings.getOrDefault(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG, "PLAINTEXT");
            table.row(name, name.equals(current) ? "*" : "", address, protocol);
            if (json) {
                printJson(JsonText.object(
                        "context", name, "current", name.equals(current), "bootstrap", address, "protocol", protocol));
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
}
