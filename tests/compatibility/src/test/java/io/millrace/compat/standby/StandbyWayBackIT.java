package io.millrace.compat.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.Checkout;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.FreePort;
import io.millrace.compat.Host;
import io.millrace.compat.StartedBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIf;
import org.junit.jupiter.api.io.TempDir;

/** As with the Helm chart, the commands reach the standby under a name that the primary cannot resolve. */
@DisabledIf("io.millrace.compat.BrokerUnderTest#isApacheKafka")
class StandbyWayBackIT {
    @TempDir
    private Path folder;

    @Test
    void createSelectsTheListenerThatThePrimaryReaches() throws IOException {
        Host east = region("east");
        Host west = region("west");
        try (var primary = StartedBroker.start(east, "way-back-primary", Map.of());
                var standby = StartedBroker.start(west, "way-back-standby", Map.of())) {
            primary.millrace("topic", "create", "orders", "--partitions", "1").assertSucceeded();
            String create = "standby create --json --from " + primary.bootstrap();
            String inside = "west:" + standby.port();
            String outside = "127.0.0.1:" + FreePort.next();
            restart(standby, "PLAINTEXT://" + standby.bootstrap(), "PLAINTEXT://" + inside);

            assertThat(millrace(west, standby, create).assertFailed().err())
                    .contains("Broker 0 of the primary", inside, "--one-way", "Nothing was changed");
            assertThat(millrace(west, standby, "standby status").out()).contains("no standby");
            millrace(west, standby, create + " --one-way").assertSucceeded();
            assertThat(millrace(west, standby, "standby promote --dry-run")
                            .assertFailed()
                            .out())
                    .contains("The primary could not follow");
            millrace(west, standby, "standby promote").assertFailed();

            standby.set("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,EXTERNAL:PLAINTEXT");
            restart(
                    standby,
                    "PLAINTEXT://" + standby.bootstrap() + ",EXTERNAL://" + outside,
                    "PLAINTEXT://" + inside + ",EXTERNAL://" + outside);
            assertThat(millrace(west, standby, create).assertSucceeded().out()).contains(outside);
            awaitDrill(west, standby);
            assertThat(millrace(west, standby, "standby promote")
                            .assertSucceeded()
                            .out())
                    .contains("is now its standby");
            assertThat(millrace(east, primary, "standby status")
                            .assertSucceeded()
                            .out())
                    .contains("Standby of " + outside + ": following");
        }
    }

    /** Its processes resolve only this name. */
    private Host region(String name) throws IOException {
        Path hosts = Files.writeString(folder.resolve(name), "127.0.0.1 " + name + '\n');
        return new Host("127.0.0.1", List.of("env", "JAVA_TOOL_OPTIONS=-Djdk.net.hosts.file=" + hosts));
    }

    private static void awaitDrill(Host region, StartedBroker standby) {
        Awaitility.await().atMost(Region.LIMIT).pollInSameThread().untilAsserted(() -> {
            String drill =
                    millrace(region, standby, "standby promote --dry-run").out();
            assertThat(drill).contains("passes all checks");
        });
    }

    private static void restart(StartedBroker broker, String listeners, String advertised) {
        broker.stop();
        broker.listenOn(listeners.split(",", -1));
        broker.set("advertised.listeners", advertised);
        broker.startAgain();
    }

    private static ForkedCommand.Result millrace(Host region, StartedBroker broker, String arguments) {
        List<String> command =
                new ArrayList<>(List.of(Checkout.root().resolve("millrace").toString()));
        command.addAll(List.of((arguments + " --timeout 60 --bootstrap " + broker.bootstrap()).split(" ", -1)));
        return ForkedCommand.of(region.command(command)).timeout(Region.LIMIT).run();
    }
}
