package io.millrace.server.console;

import io.millrace.api.admin.MaintenanceCall;
import io.millrace.client.ClusterAdmin;
import io.millrace.http.ConsoleClient;
import io.millrace.server.BrokerServer;
import io.millrace.server.ProgramVersion;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class ConsoleMaintenanceTest {
    @Test
    void showsABrokerInMaintenance(@TempDir Path data) throws Exception {
        try (BrokerServer broker = ConsoleBrokers.start(data, Map.of());
                HttpClient http = HttpClient.newHttpClient();
                ClusterAdmin admin = new ClusterAdmin(Map.<String, Object>of(
                        "bootstrap.servers",
                        "127.0.0.1:"
                                + broker.addresses().values().iterator().next().getPort()))) {
            admin.call(MaintenanceCall.TYPE, new MaintenanceCall.Request(broker.brokerId(), true));

            ConsoleClient console = ConsoleBrokers.client(http, "http", broker);
            console.awaitText("overview", "is in maintenance since");
            console.awaitText("cluster", "'maintenance':true");
            console.awaitText(
                    "cluster", "'version':'" + ProgramVersion.current().version() + "'");
            console.awaitText("changes?since=0", "maintenance started");
        }
    }
}
