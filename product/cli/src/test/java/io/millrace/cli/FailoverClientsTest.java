package io.millrace.cli;

import static io.millrace.cli.InProcessCommands.address;
import static io.millrace.cli.InProcessCommands.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.command.ExitCode;
import io.millrace.server.BrokerServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The client files of two clusters that have their own certificate authorities and passwords. */
@Tag("system")
@Timeout(600)
class FailoverClientsTest {
    @TempDir
    private Path folder;

    private BrokerServer start(String name) throws IOException {
        return InProcessCommands.broker(folder.resolve(name), Map.of("listen", "SASL_SSL://127.0.0.1:0"));
    }

    private static InProcessCommands at(BrokerServer broker, Path file) {
        return new InProcessCommands("--timeout 60 --bootstrap " + address(broker) + " --client-config " + file);
    }

    private Path createUser(InProcessCommands cluster, String name) {
        Path file = folder.resolve(name + ".conf");
        cluster.run("user create " + name + " --random-password --write-client-config " + file);
        return file;
    }

    @Test
    void clientFilesWorkInBothClustersAndAfterASwitch() throws IOException {
        try (BrokerServer east = start("east");
                BrokerServer west = start("west")) {
            Path eastFile = east.clientProperties().orElseThrow();
            InProcessCommands inEast = at(east, eastFile);
            InProcessCommands inWest = at(west, west.clientProperties().orElseThrow());
            inEast.run("topic create orders --partitions 1");
            Path early = createUser(inEast, "early");
            assertThat(inEast.run(ExitCode.FAILED, "standby trust " + early)).contains("knows no other");

            assertThat(inWest.run("standby create --from " + address(east) + " --from-config " + eastFile))
                    .contains("The password of admin is not copied", "millrace standby trust FILE");

            Path late = createUser(inEast, "late");
            assertThat(late).content().contains("use the other cluster: bootstrap.servers=" + address(west));
            eventually(() -> assertThat(at(west, late).run("whoami")).contains("late"));
            assertAddsTrust(inEast, early, west);
            // The broker has updated its own file, so only the password fails.
            eventually(() -> assertThat(at(west, eastFile).run(ExitCode.FAILED, "whoami"))
                    .contains("Authentication failed"));

            assertDrillChangesNothing(inEast, inWest, at(west, late));
            assertThat(inWest.run("standby promote")).contains("is now its standby");
            assertThat(inWest.run("standby status")).contains("follows it");

            Path newest = createUser(inWest, "newest");
            eventually(() -> assertThat(at(east, newest).run("whoami")).contains("newest"));
            assertThat(at(west, early).run("whoami")).contains("early");

            inEast.run("standby promote --force --detach");
            assertThat(createUser(inEast, "alone")).content().doesNotContain("other cluster");
        }
    }

    private static void assertDrillChangesNothing(
            InProcessCommands primary, InProcessCommands standby, InProcessCommands userOfStandby) {
        eventually(() -> assertThat(standby.run("standby promote --dry-run"))
                .contains("passes all checks", "can lose 0 records", "in the last", "Nothing was changed"));
        assertThat(standby.run("standby promote --dry-run --force --json"))
                .contains("\"refusals\":[]", "\"atRisk\":0", "\"lagMs\":");
        assertThat(primary.run(ExitCode.FAILED, "standby promote --dry-run")).contains("no standby");
        primary.run("acl add --user late --cluster --describe");
        eventually(() -> assertThat(userOfStandby.run("standby status")).contains("following"));
        assertThat(userOfStandby.run(ExitCode.FAILED, "standby promote --dry-run"))
                .containsIgnoringCase("alter");
    }

    private void assertAddsTrust(InProcessCommands cluster, Path file, BrokerServer other) throws IOException {
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        Path withStore = Files.writeString(
                folder.resolve("store.conf"), "security.protocol=SSL\nssl.truststore.location=/etc/ca.pem\n");
        assertThat(cluster.run(ExitCode.FAILED, "standby trust " + file + " " + withStore))
                .contains("/etc/ca.pem", "Nothing was changed");
        assertThat(at(other, file).run(ExitCode.FAILED, "whoami")).contains("certificate");

        assertThat(cluster.run("standby trust " + file)).contains("now trusts both");

        assertThat(at(other, file).run("whoami")).contains("early");
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-r-----"));
        assertThat(cluster.run("standby trust " + file)).contains("needs no change");
    }
}
