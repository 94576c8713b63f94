package io.millrace.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.command.ExitCode;
import io.millrace.cli.migration.LocalCluster;
import io.millrace.insight.verdict.Diagnosis;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
class ClusterNameTest {
    @TempDir
    Path directory;

    @Test
    void commandsAndEverySeriesFollowTheName() throws IOException {
        try (var cluster = new LocalCluster(directory, Map.of("metrics.listen", "0"))) {
            String id = cluster.image().clusterId().toString();
            assertThat(cluster.run("cluster status")).startsWith("Cluster " + id + ", feature level");
            assertThat(cluster.metrics())
                    .contains("millrace_cluster_member{cluster_id=\"" + id + "\"} 1", "millrace_controller_known 1")
                    .doesNotContain("cluster_name");

            cluster.run("config set cluster.name=production");

            assertThat(cluster.run("cluster status")).startsWith("Cluster production (" + id + "), feature level");
            assertThat(cluster.run("cluster status --json")).contains("\"clusterName\":\"production\"");
            assertThat(cluster.run("doctor")).contains("This is the cluster production.");
            assertThat(cluster.metrics().lines().filter(line -> line.startsWith("millrace_")))
                    .anyMatch(line -> line.startsWith("millrace_request_seconds_bucket"))
                    .allMatch(line -> line.contains("cluster_name=\"production\""));
            assertThat(cluster.run(ExitCode.FAILED, "config set cluster.name=a\"b"))
                    .contains("at most 63 letters");
            assertThat(cluster.run(ExitCode.FAILED, "config set cluster.name=other --broker 0"))
                    .contains("names the whole cluster");
        }
    }

    @Test
    void clusterThatRestoresABackupKeepsItsOwnName() throws IOException {
        try (var source = new LocalCluster(directory.resolve("source"), Map.of());
                var target = new LocalCluster(directory.resolve("target"), Map.of("cluster.name", "staging"))) {
            source.run("config set cluster.name=production num.replica.fetchers=2");
            source.run("backup " + directory.resolve("backup"));

            target.run("restore " + directory.resolve("backup"));

            assertThat(target.run("config get num.replica.fetchers")).contains("2");
            assertThat(target.run("cluster status")).startsWith("Cluster staging (");
        }
    }

    @Test
    void doctorWarnsOfBrokersWithDifferentNames() {
        List<String> findings = new ArrayList<>();
        var diagnosis = new Diagnosis(finding -> findings.add(finding.level() + " " + finding.text()));
        var names = new TreeMap<>(Map.of("production", List.of(10, 2), "staging", List.of(0)));

        diagnosis.check("cluster", () -> ClusterNameCheck.judge(diagnosis, names));

        assertThat(findings)
                .containsExactly("WARNING The brokers have different values of cluster.name:"
                        + " production on brokers 2, 10; staging on broker 0.");
    }
}
