package io.millrace.cli;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.output.JsonText;
import io.millrace.server.BrokerConfig;
import io.millrace.server.BrokerServer;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Produces records as the console's API returns them. Its page saves them unchanged, with the topic's name. */
@Timeout(180)
class ConsoleDownloadTest {
    @Test
    void producesTheOriginalRecords(@TempDir Path directory) throws Exception {
        List<String> lines = new ArrayList<>(List.of("{\"key\":\"tombstone\",\"headers\":{\"null\":null}}"));
        Stream.of(
                        new byte[0],
                        "grüße\n\uD83D\uDE00".getBytes(UTF_8),
                        "\uFEFF{ \"n\": 1.50,\n \"s\": \"\\u00fc\" } ".getBytes(UTF_8),
                        "{\"size\":1,\"cut\":false,\"format\":\"text\",\"text\":\"a\"}".getBytes(UTF_8),
                        "{\"a\":1}".getBytes(UTF_16BE),
                        HexFormat.of().parseHex("5b22c080225d"), // JSON with invalid UTF-8
                        HexFormat.of().parseHex("089601"), // Protobuf
                        HexFormat.of().parseHex("ff00fe"))
                .map(Base64.getEncoder()::encodeToString)
                .forEach(bytes -> lines.add("""
                    {"keyBase64":"?","valueBase64":"?","headers":[{"key":"h","valueBase64":"?"},{"key":"h","value":"2"}]}\
                    """.replace("?", bytes)));
        lines.add(JsonText.of(Map.of("headers", Collections.nCopies(1_001, Map.of("key", "many")))));
        Map<String, String> options = Map.of(
                "data.dir", directory.resolve("data").toString(), "listen", "127.0.0.1:0", "console.listen", "0");
        try (var broker = BrokerServer.start(BrokerConfig.of(Map.of(), Map.of(), options))) {
            var commands = InProcessCommands.of(broker);
            commands.run("produce old --format json --file " + Files.write(directory.resolve("input"), lines));
            // On a busy machine the console returns fewer records, because it reads for a limited time.
            List<String> records = await().pollDelay(Duration.ZERO)
                    .atMost(Duration.ofMinutes(2))
                    .until(() -> records(broker, "old"), page -> page.size() == lines.size());
            Path download = Files.write(directory.resolve("old.jsonl"), records);

            assertThat(commands.run(ExitCode.USAGE, "produce new --format json --file " + download))
                    .contains("Line 10 is invalid and was not sent: the download has only some of its headers");

            assertThat(commands.run("consume new --until-end --json").replace("\"topic\":\"new\"", "\"topic\":\"old\""))
                    .isEqualTo(commands.run("consume old --count 9 --json"));
        }
    }

    private static List<String> records(BrokerServer broker, String topic) throws Exception {
        URI address = URI.create("http://127.0.0.1:"
                + broker.consoleAddress().join().orElseThrow().getPort() + "/api/records?from=oldest&full=true&topic="
                + topic);
        List<String> records = new ArrayList<>();
        try (var http = HttpClient.newHttpClient();
                JsonParser json = new JsonFactory()
                        .createParser(http.send(
                                        HttpRequest.newBuilder(address)
                                                .header("Authorization", "Bearer none")
                                                .build(),
                                        HttpResponse.BodyHandlers.ofString())
                                .body())) {
            assertThat(json.nextToken()).isEqualTo(JsonToken.START_OBJECT);
            assertThat(json.nextFieldName()).isEqualTo("records");
            json.nextToken();
            while (json.nextToken() == JsonToken.START_OBJECT) {
                var record = new StringWriter();
                JsonText.write(record, line -> line.copyCurrentStructure(json));
                records.add(record.toString());
            }
        }
        return records;
    }
}
