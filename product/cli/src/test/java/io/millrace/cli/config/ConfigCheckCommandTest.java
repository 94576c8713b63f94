package io.millrace.cli.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.Main;
import io.millrace.cli.command.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigCheckCommandTest {
    private Path file = Path.of("");

    @BeforeEach
    void chooseFile(@TempDir Path directory) {
        file = directory.resolve("server.properties");
    }

    private String check(int exitCode, String properties) throws IOException {
        var out = new StringWriter();
        String[] command = {
            "config", "check", Files.writeString(file, properties).toString()
        };
        assertThat(Main.run(command, new PrintWriter(out), new PrintWriter(out)))
                .as(out::toString)
                .isEqualTo(exitCode);
        return out.toString().replaceAll("  +", "|");
    }

    @Test
    void namesReplacementsForKeysOfAZooKeeperBroker() throws IOException {
        assertThat(check(ExitCode.DONE, """
        broker.id=1
        port=9192
        zookeeper.connect=127.0.0.1:2181
        log.dirs=/var/lib/kafka
        log.retention.hours=24
        confluent.license=secret-licence
        """))
                .contains(
                        "broker.id|works\n",
                        "port|no effect|Write listeners=PLAINTEXT://HOST:9192",
                        "zookeeper.connect|works differently|Startup fails, because",
                        "join=HOST:PORT",
                        "log.dirs|works differently",
                        "invalid: 0, works differently: 2, no effect: 2, works: 2")
                .doesNotContain("secret-licence");
    }

    @Test
    void saysThatTheListenerForBrokersHasToComeFirst() throws IOException {
        String file = """
            join=127.0.0.1:1
            listener.security.protocol.map=CONTROLLER:PLAINTEXT,EXTERNAL:PLAINTEXT,INTERNAL:PLAINTEXT
            controller.listener.names=CONTROLLER
            listeners=CONTROLLER://127.0.0.1:3,EXTERNAL://127.0.0.1:2,INTERNAL://127.0.0.1:1
            inter.broker.listener.name=""";

        assertThat(check(ExitCode.DONE, file + "INTERNAL")).contains("Startup fails", "Put INTERNAL first");
        assertThat(check(ExitCode.DONE, file + "EXTERNAL")).doesNotContain("Startup fails");
    }

    @Test
    void explainsTheKeysOfTieredStorage() throws IOException {
        assertThat(check(ExitCode.DONE, """
        remote.log.storage.system.enable=true
        remote.log.storage.manager.class.name=com.example.S3Manager
        rlmm.config.remote.log.metadata.topic.replication.factor=3
        log.local.retention.ms=3600000
        """))
                .contains(
                        "system.enable|no effect|Write remote.storage.url=",
                        "class.name|no effect|Tiered storage needs no plug-in",
                        "factor|no effect|Millrace keeps the metadata",
                        "log.local.retention.ms|works");
        assertThat(check(ExitCode.FAILED, """
        remote.log.storage.system.enable=false
        remote.storage.url=s3://logs
        """))
                .contains("system.enable|invalid|remote.log.storage.system.enable=false contradicts");
        assertThat(check(ExitCode.FAILED, "remote.storage.url=s3://key:top/secret@logs"))
                .contains("AWS_ACCESS_KEY_ID")
                .doesNotContain("top/secret");
    }

    @Test
    void saysThatAnOpenListenerNeedsAnOption() throws IOException {
        assertThat(check(ExitCode.DONE, """
        listeners=PLAINTEXT://:9092,CONTROLLER://:9093
        controller.listener.names=CONTROLLER
        """))
                .contains("listeners|works differently|Startup fails, because other machines", "--insecure");
    }

    @Test
    void reportsAllInvalidKeysAtOnce() throws IOException {
        assertThat(check(ExitCode.FAILED, """
        num.partitions=many
        log.retention.hour=1
        listeners=SASL_SSL://127.0.0.1:9092
        sasl.enabled.mechanisms=GSSAPI
        ssl.keystore.password=${strimzienv:CERTS_STORE_PASSWORD}
        """))
                .contains(
                        "num.partitions|invalid",
                        "Did you mean log.retention.hours?",
                        "sasl.enabled.mechanisms|invalid",
                        "ssl.keystore.password|invalid|Millrace does not replace",
                        "invalid: 4,");
    }

    @ParameterizedTest
    @CsvSource({
        "num.partitions, num.io.threads",
        "listen, nowhere",
        "group.max.session.timeout.ms, 1",
        "metrics.otlp.endpoint, ftp://host",
        "cluster.id, num.io.threads"
    })
    void blamesTheKeyThatCausesAProblemWhateverItsMessageNames(String key, String value) {
        assertThat(PropertiesCheck.check(Map.of(key, value, "num.io.threads", "8")))
                .filteredOn(KeyVerdict::isInvalid)
                .extracting(KeyVerdict::key)
                .containsExactly(key);
    }
}
