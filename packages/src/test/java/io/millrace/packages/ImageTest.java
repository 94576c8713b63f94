package io.millrace.packages;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.model.ContainerConfig;
import io.millrace.testcontainers.MillraceContainer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.testcontainers.images.builder.Transferable;
import org.yaml.snakeyaml.Yaml;

/** Runs the image as {@code docker run}, Testcontainers and Compose would. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ImageTest {
    static final String FIRST_RECORD =
            "echo hello | millrace produce greetings && millrace consume greetings --until-end";

    @AutoClose
    private final ImageRunner image;

    ImageTest(@TempDir Path directory) throws Exception {
        image = new ImageRunner(directory);
    }

    @Test
    void loadsNativeLibrariesWithoutRootOrWritableFilesAndStopsOnSigterm() throws Exception {
        var host = image.host("plain");
        host.environment.put("MILLRACE_JAVA_OPTS", "-XX:AOTMode=on");
        var broker = host.start("--insecure");
        broker.awaitOutput("is ready");

        host.start("sh", "-ec", "for c in zstd snappy; do echo $c | millrace produce events --compression $c; done")
                .finish();

        assertThat(host.start("consume", "events", "--until-end").finish()).contains("zstd\nsnappy\n");
        assertThat(host.start("sql", "SELECT upper(value) FROM events").finish())
                .contains("ZSTD\n");
        broker.awaitOutput("Console: ");
        assertThat(host.beside("curl -fsS http://localhost:9080").finish()).contains("Millrace");
        Path process = Path.of("/proc/" + broker.forked().pid());
        assertThat(process.resolve("status")).content().contains("Uid:\t1000\t");
        assertThat(process.resolve("maps")).content().contains("libnetty_transport_native_epoll");
        broker.terminate();
    }

    @Test
    @Tag("slow")
    void issuesItsCertificateOnANewFileSystemWithoutTmp() throws Exception {
        var host = image.host("secure");
        Path volume = host.volume("/var/lib/kafka/data");
        ChildProcess.run("mkdir", "-m", "700", volume + "/lost+found");
        host.environment.put("KAFKA_LOG_DIRS", "/var/lib/kafka/data");
        host.start("--listen", "SASL_SSL://secure:9092").awaitOutput("is ready");

        host.environment.put("MILLRACE_CLIENT_CONFIG", "/var/lib/kafka/data/client.properties");

        assertThat(host.start("sh", "-c", FIRST_RECORD).finish()).contains("hello\n");
    }

    @Test
    void refusesAVolumeOfKafkaThatItWouldNotUse() throws Exception {
        var host = image.host("unused");
        var _ = host.volume("/var/lib/kafka/data");

        host.start("--insecure").awaitOutput("has a volume at /var/lib/kafka/data");
    }

    @Test
    void acceptsVariablesAndStartScriptOfKafkaContainer() throws Exception {
        var container = new RecordingContainer();
        container.withListener("kafka:19092").withEnv("KAFKA_HEAP_OPTS", "-Xmx1g");
        container.prepare();
        var host = image.host("tested", "kafka");
        host.environment.putAll(container.getEnvMap());

        var broker = host.start("bash", "-c", container.script);
        broker.awaitOutput("Transitioning from RECOVERY to RUNNING");

        assertThat(host.beside("kcat -b 127.0.0.1:9092 -L -m 60").finish()).contains("broker 1 at localhost:32768");
        var client = image.host("client");
        client.environment.put("MILLRACE_BOOTSTRAP", "kafka:19092");
        assertThat(client.start("sh", "-c", FIRST_RECORD + " && millrace cluster status")
                        .finish())
                .contains("hello\n", container.getEnvMap().get("CLUSTER_ID"));
    }

    @Test
    void composeFileRunsOneBroker() throws Exception {
        runCompose("compose/one-broker.yaml");
    }

    @Test
    @Tag("slow")
    void composeFileRunsThreeBrokers() throws Exception {
        runCompose("compose/three-brokers.yaml");
    }

    private void runCompose(String file) throws Exception {
        JsonNode services = new ObjectMapper()
                .valueToTree(new Yaml().load(Files.readString(Path.of(file))))
                .path("services");
        List<ImageRunner.Host> hosts = new ArrayList<>();
        for (var service : services.properties()) {
            var host = image.host(service.getKey());
            service.getValue()
                    .path("environment")
                    .forEachEntry((name, value) -> host.environment.put(name, value.asText()));
            hosts.add(host);
        }
        List<ChildProcess> brokers = new ArrayList<>();
        for (var host : hosts) {
            brokers.add(host.start());
        }
        for (var broker : brokers) {
            broker.awaitOutput("is ready");
        }

        assertThat(hosts.getLast().start("sh", "-c", FIRST_RECORD).finish()).contains("hello\n");
        assertThat(hosts.getFirst().beside("kcat -b 127.0.0.1:9092 -L -m 60").finish())
                .contains(hosts.size() + " brokers", "at localhost:9092");
        for (var broker : brokers) {
            broker.terminate();
        }
    }

    /** Records what Testcontainers would pass to Docker. */
    private static final class RecordingContainer extends MillraceContainer {
        String script = "";

        void prepare() {
            configure();
            containerIsStarting(new InspectContainerResponse() {
                @Override
                public ContainerConfig getConfig() {
                    return new ContainerConfig().withHostName("tested");
                }
            });
        }

        @Override
        public String getHost() {
            return "localhost";
        }

        @Override
        public Integer getMappedPort(int port) {
            return 32768;
        }

        @Override
        public void copyFileToContainer(Transferable file, String path) {
            script = new String(file.getBytes(), StandardCharsets.UTF_8);
        }
    }
}
