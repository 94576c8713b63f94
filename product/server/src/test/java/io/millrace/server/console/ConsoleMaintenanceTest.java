package io.millrace.server.console;

import io.millrace.http.ConsoleClient;
import io.millrace.server.BrokerServer;
import io.millrace.server.ProgramVersion;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class ConsoleMaintenanceTest {
    @Test
    void showsABrokerInMaintenance(@TempDir Path data) throws Exception {
        try (BrokerServer broker = ConsoleBrokers.start(data, Map.of());
                HttpClient http = HttpClient.newHttpClient();
                Admin admin = Admin.create(Map.<String, Object>of(
                        "bootstrap.servers",
                        "127.0.0.1:"
                                + broker.addresses().values().iterator().next().getPort()))) {
            var start =
                    new ConfigResource(ConfigResource.Type.TOPIC, "millrace:maintenance:start:" + broker.brokerId());
            admin.incrementalAlterConfigs(Map.of(start, List.of())).all().get();

            ConsoleClient console = ConsoleBrokers.client(http, "http", broker);
            console.awaitText("overview", "is in maintenance since");
            console.awaitText("cluster", "'maintenance':true");
            console.awaitText(
                    "cluster", "'version':'" + ProgramVersion.current().version() + "'");
            console.awaitText("changes?since=0", "maintenance started");
        }
    }
}
