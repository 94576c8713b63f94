package io.millrace.compat.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.StartedCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIf;
import org.junit.jupiter.api.io.TempDir;

/** The login that a link has for its standby stops working. */
@DisabledIf("io.millrace.compat.BrokerUnderTest#isApacheKafka")
class StandbyLoginIT {
    @Test
    void forcedPromotionUsesTheLoginOfItsCommandAfterAChangeOfThePassword(@TempDir Path files) throws IOException {
        var cluster = StartedCluster.start(
                "login-standby", 1, Map.of("listener.security.protocol.map", "PLAINTEXT:SASL_SSL"));
        Path first = cluster.broker(0).home().resolve("data/client.properties");
        try (var standby = new Region(cluster, Optional.of(first));
                var primary = Region.single("login-primary")) {
            primary.write("orders", List.of("a"));
            standby.follow(primary);
            standby.awaitCut();
            assertThat(standby.millrace("standby", "promote", "--force", "--dry-run")
                            .assertSucceeded()
                            .err())
                    .doesNotContain("login");
            cluster.broker(0).expectFailures("clientId=millrace-standby.* failed authentication");
            Path second = files.resolve("second.properties");
            standby.millrace(
                            "user",
                            "create",
                            "admin",
                            "--replace",
                            "--random-password",
                            "--write-client-config",
                            second.toString())
                    .assertSucceeded();
            primary.kill();
            var renewed = new Region(cluster, Optional.of(second));

            assertThat(renewed.millrace("standby", "promote", "--force", "--dry-run")
                            .assertSucceeded()
                            .err())
                    .contains(
                            "refuses the login that the link has for it, that of admin",
                            "uses the login of this command");
            renewed.millrace("standby", "promote", "--force").assertSucceeded();

            cluster.logIn(second);
            renewed.write("orders", List.of("b"));
            assertThat(renewed.read("orders")).containsExactly("a", "b");
        }
    }
}
