package io.millrace.cli.migration;

import io.millrace.api.standby.FailoverCalls;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.PropertiesFile;
import io.millrace.client.ClusterAdmin;
import io.millrace.metadata.standby.FailoverCluster;
import io.millrace.protocol.operation.OperationType;
import io.millrace.security.OwnerOnlyFile;
import io.millrace.security.tls.ClientFileTrust;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.CommonClientConfigs;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code millrace standby trust}. */
@Command(
        name = "trust",
        header = "Let client files trust both the primary and its standby.",
        description = """
        Adds the certificate authorities of both clusters to files that are older than the standby. Passwords and addresses stay as they are.
        Run it against either cluster.\
        """,
        footer = """
        Example:
          millrace standby trust app.conf billing.conf\
        """)
final class StandbyTrustCommand extends StandbySubcommand {
    @Parameters(paramLabel = "FILE", arity = "1..*", description = "A file of 'user create --write-client-config'.")
    List<Path> files = new ArrayList<>();

    @Override
    int run(ClusterAdmin admin, Map<String, Object> properties) {
        FailoverCluster other = admin.call(FailoverCalls.DESCRIBE, new OperationType.Empty())
                .other()
                .orElseThrow(
                        () -> CliException.failed(
                                "This cluster knows no other one. Run 'millrace standby create --from HOST:PORT' against the standby, also if it copies already."));
        List<String> authorities = Stream.of(
                        PairedClients.certificates(PortableSettings.of(properties, List.of())), other.certificates())
                .flatMap(Optional::stream)
                .toList();
        Map<Path, String> changed = new LinkedHashMap<>();
        files.forEach(file -> trusting(file, authorities).ifPresent(text -> changed.put(file, text)));
        for (Path file : files) {
            String text = changed.remove(file);
            if (text != null) {
                replace(file, text);
            }
            printResult(
                    file + (text == null ? " needs no change." : " now trusts both clusters. Restart its clients."),
                    "file",
                    file.toString(),
                    "changed",
                    text != null);
        }
        return ExitCode.DONE;
    }

    /** Returns the new text, or empty if the file needs no change. */
    private static Optional<String> trusting(Path file, List<String> authorities) {
        if (!PropertiesFile.read("FILE", file).containsKey(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG)) {
            throw CliException.usage(file + " has no security.protocol, so it is no client file. Nothing was changed.");
        }
        try {
            String before = Files.readString(file);
            String text = before;
            for (String certificates : authorities) {
                text = ClientFileTrust.alsoTrusting(text, certificates);
            }
            return text.equals(before) ? Optional.empty() : Optional.of(text);
        } catch (IOException e) {
            throw CliException.failed(
                    "Cannot add certificates to " + file + ": " + e.getMessage()
                            + ". Add the authorities of both clusters yourself. Nothing was changed.",
                    e);
        }
    }

    /** Keeps the owner and the permissions, because an application may read the file as another user. */
    private static void replace(Path file, String text) {
        try {
            Path target = file.toRealPath();
            Path next = Path.of(target + ".trusting");
            OwnerOnlyFile.write(next, text);
            try {
                var view = Files.getFileAttributeView(next, PosixFileAttributeView.class);
                if (view != null) {
                    PosixFileAttributes old = Files.readAttributes(target, PosixFileAttributes.class);
                    view.setOwner(old.owner());
                    view.setGroup(old.group());
                    view.setPermissions(old.permissions());
                }
                Files.move(next, target, StandardCopyOption.ATOMIC_MOVE);
            } finally {
                Files.deleteIfExists(next);
            }
        } catch (IOException e) {
            throw CliException.failed("Cannot replace " + file + ": " + e + ". It is unchanged.", e);
        }
    }
}
