package io.millrace.cli.cluster;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.DataDirectoryCommand;
import io.millrace.cli.command.ExitCode;
import io.millrace.security.ClusterKeyFile;
import io.millrace.security.ClusterSecrets;
import io.millrace.security.tls.ClusterIssuedCertificate;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Command;

/** {@code millrace cluster key}. */
@Command(
        name = "key",
        header = "Create the cluster key, which brokers need to join over TLS.",
        description = """
            The first broker that starts with TLS creates the key itself. Use this command if
            there is no such broker: because an existing cluster changes to TLS, or because all
            brokers of a new cluster start at the same time.

            Run it once, for one broker and as that broker's user. Copy the file to the other
            brokers. An existing key is kept. The key is not printed. To replace the key of a
            running cluster, use 'millrace cluster rotate-key'.\
            """,
        footer = """
            Examples:
              millrace cluster key --data /srv/millrace
              millrace start --listen SSL://10.0.0.2:9092 --join-key-file join.key\
            """)
final class ClusterKeyCommand extends DataDirectoryCommand {
    @Override
    public Integer call() {
        Path metaDirectory = metaDirectory();
        boolean created;
        try {
            created = createIfMissing(metaDirectory);
        } catch (IOException e) {
            throw CliException.failed("Cannot create the cluster key: " + e.getMessage() + '.', e);
        }
        Path file = ClusterKeyFile.of(metaDirectory);
        printResult(text(file, created), "file", file.toString(), "made", created);
        return ExitCode.DONE;
    }

    /** Creates the key and the certificate authority for brokers without certificates. Returns false if both exist. */
    private static boolean createIfMissing(Path metaDirectory) throws IOException {
        ClusterSecrets secrets = ClusterKeyFile.open(metaDirectory, Optional.empty(), false);
        if (!secrets.authority().isEmpty()) {
            return false;
        }
        ClusterKeyFile.write(metaDirectory, secrets.withAuthority(ClusterIssuedCertificate.authority()));
        return true;
    }

    private static String text(Path file, boolean created) {
        return (created ? "Created " + file + '.' : file + " exists already.") + """


            Copy it to the other brokers, and start each of them once with --join-key-file FILE.
            Anyone with this file can join the cluster as a broker: protect it like the data.\
            """;
    }
}
