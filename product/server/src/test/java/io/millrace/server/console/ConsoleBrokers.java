package io.millrace.server.console;

import io.millrace.http.ConsoleClient;
import io.millrace.server.BrokerConfig;
import io.millrace.server.BrokerServer;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Starts whole brokers with a console. */
final class ConsoleBrokers {
    private ConsoleBrokers() {}

    static BrokerServer start(Path data, Map<String, String> settings) throws IOException {
        Map<String, String> file = new HashMap<>(settings);
        file.remove("listen");
        Map<String, String> options = Map.of(
                "data.dir",
                data.toString(),
                "listen",
                settings.getOrDefault("listen", "127.0.0.1:0"),
                "console.listen",
                "0");
        boolean sasl = settings.getOrDefault("listen", "").startsWith("SASL");
        return BrokerServer.start(BrokerConfig.of(
                file, sasl ? Map.of("MILLRACE_ADMIN_PASSWORD", ConsoleClient.PASSWORD) : Map.of(), options));
    }

    static ConsoleClient client(HttpClient http, String scheme, BrokerServer broker) {
        return ConsoleClient.of(http, scheme, broker.consoleAddress().join().orElseThrow());
    }
}
