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

/** A login of the link stops working. */
@DisabledIf("io.millrace.compat.BrokerUnderTest#isApacheKafka")
class StandbyLoginIT {
    @Test
    void staleLoginForThePrimaryIsReportedBeforeAndAfterAFailover(@TempDir Path files) {
        var cluster = StartedCluster.start(
                "stale-primary", 1, Map.of("listener.security.protocol.map", "PLAINTEXT:SASL_SSL"));
        try (var primary =
                        new Region(cluster, Optional.of(cluster.broker(0).home().resolve("data/client.properties")));
                var standby = Region.single("stale-standby")) {
            standby.cluster().broker(0).expectFailures("clientId=millrace-standby.* failed authentication");
            primary.millrace("topic", "create", "orders").assertSucceeded();
            standby.follow(primary, "--topic", "orders");
            standby.awaitCut();

            primary.millrace(
                            "user",
                            "create",
                            "admin",
                            "--replace",
                            "--random-password",
                            "--write-client-config",
                            files.resolve("second.properties").toString())
                    .assertSucceeded();

            standby.awaitStatus("refuses the login that the link has for it, that of admin");
            assertThat(standby.millrace("standby", "promote", "--force")
                            .assertSucceeded()
                            .err())
                    .contains("cannot make the old primary read-only");
            standby.awaitStatus("refuses the login");
            assertThat(standby.millrace("doctor").assertFailed().out()).contains("There may be two primaries");
        }
    }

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
