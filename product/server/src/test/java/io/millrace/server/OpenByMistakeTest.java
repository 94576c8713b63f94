package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.command.CommandProcessor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Settings and files with which a broker would give more access than its operator expects. */
@Timeout(300)
class OpenByMistakeTest {
    @TempDir
    private Path folder;

    private BrokerServer start(String... settings) throws IOException {
        Map<String, String> all = new HashMap<>(Map.of(
                "listen",
                "PLAINTEXT://127.0.0.1:0",
                "data.dir",
                folder.resolve("data").toString()));
        for (int i = 0; i < settings.length; i += 2) {
            all.put(settings[i], settings[i + 1]);
        }
        return BrokerServer.start(BrokerConfig.of(Map.of(), Map.of(), all));
    }

    private String permissions(String path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(folder.resolve(path)));
    }

    @Test
    void kafkasAuthorizerNeedsAclsOrSuperUsers() throws IOException {
        String key = "authorizer.class.name";
        String name = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";

        assertThatThrownBy(() -> start(key, name)).hasMessageContaining("Set super.users");
        start(key, name, "allow.everyone.if.no.acl.found", "true").close();
        start(key, name, "listen", "SASL_PLAINTEXT://127.0.0.1:0").close();
    }

    @Test
    void newClusterGivesAnonymousClientsOfOtherMachinesNoFullAccess() throws IOException {
        List<ListenerConfig> listeners = BrokerConfig.of(
                        Map.of(),
                        Map.of(),
                        Map.of(
                                "listen",
                                "PLAINTEXT://0.0.0.0:9092,SASL_PLAINTEXT://127.0.0.1:9093",
                                "insecure",
                                "true"))
                .listeners();
        ClusterImage fresh = CommandProcessor.apply(
                        ClusterImage.EMPTY, new CreateCluster(Uuid.randomUuid(), FeatureLevel.LATEST))
                .image();
        List<MetadataCommand> commands = new ArrayList<>();

        assertThatThrownBy(() -> FirstSuperUser.createAnonymous(fresh, listeners, commands::add))
                .hasMessageContaining("--set super.users=");
        assertThat(commands).isEmpty();

        FirstSuperUser.createAnonymous(fresh, listeners.subList(1, 2), commands::add);
        FirstSuperUser.createAnonymous(
                CommandProcessor.apply(fresh, commands.getFirst()).image(), listeners, commands::add);
        assertThat(commands).hasSize(1);
    }

    @Test
    void createsPrivateDirectoriesAndClosesThoseOfEarlierReleases() throws IOException {
        start().close();
        assertThat(permissions("data")).isEqualTo("rwx------");
        assertThat(permissions("data/topics")).endsWith("---");

        Files.createFile(folder.resolve("data/audit.log.2026-01-01.0"));
        Files.createFile(folder.resolve("data/changes.log.1"));
        List<String> older =
                List.of("data/changes.log.1", "data/topics", "data/journal", "data/audit.log.2026-01-01.0");
        for (String path : older) {
            Files.setAttribute(folder.resolve(path), "unix:mode", 0775);
        }
        Files.setAttribute(folder.resolve("data/topics"), "unix:mode", 02775);
        Files.setAttribute(folder.resolve("data"), "unix:mode", 0775);
        start().close();

        for (String path : older) {
            assertThat(permissions(path)).as(path).isEqualTo("rwxrwx---");
        }
        assertThat((int) Files.getAttribute(folder.resolve("data/topics"), "unix:mode") & 02000)
                .isPositive();
        assertThat(permissions("data")).isEqualTo("rwxrwxr-x");
    }
}
