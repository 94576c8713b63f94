package io.millrace.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.Main;
import io.millrace.cli.command.ExitCode;
import io.millrace.security.ClusterKeyFile;
import io.millrace.security.ClusterSecrets;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterKeyCommandTest {
    @TempDir
    Path data = Path.of("");

    private final StringWriter out = new StringWriter();

    private int run() {
        PrintWriter output = new PrintWriter(out);
        return Main.run(new String[] {"cluster", "key", "--data", data.toString()}, output, output);
    }

    @Test
    void createsClusterKeyOnceAndDoesNotPrintIt() throws IOException {
        assertThat(run()).isEqualTo(ExitCode.DONE);

        Path file = data.resolve("meta/cluster.key");
        ClusterSecrets secrets = ClusterKeyFile.open(data.resolve("meta"), Optional.empty(), true);
        assertThat(secrets.authority()).contains("CERTIFICATE");
        assertThat(out.toString())
                .contains(file.toString())
                .doesNotContain(secrets.key().text());

        String created = Files.readString(file);
        assertThat(run()).isEqualTo(ExitCode.DONE);
        assertThat(Files.readString(file)).isEqualTo(created);
    }
}
