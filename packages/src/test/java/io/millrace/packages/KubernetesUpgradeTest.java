package io.millrace.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades a release with the chart 1.0.0 and the previous program, under load. */
@Tag("slow")
class KubernetesUpgradeTest {
    private static final String FIRST_CHART = "12f1fc2806177e9dd8070fe04db86077ba730708";

    @Test
    void releaseKeepsItsPlacementMemoryAndAddressesUntilItTakesTheSafeDefaults(@TempDir Path directory)
            throws Exception {
        assumeTrue(
                Files.exists(StandInKubelet.PREVIOUS_RELEASE),
                "skipped: the old release is not built. Run tests/check/scripts/previous-release");
        try (var cluster = new KubernetesCluster(directory, "upgrade")) {
            // With two nodes, a rule of one broker for each would leave a pod without a node.
            cluster.run(
                    "kubectl cordon " + String.join(" ", StandInKubelet.NODES.subList(2, StandInKubelet.NODES.size())));
            cluster.run("git -C .. archive " + FIRST_CHART
                    + " packages/helm | tar -xC ~; helm install millrace ~/packages/helm"
                    + " --set tls.secretName=millrace-tls,schemaRegistry.enabled=true,image.tag="
                    + StandInKubelet.PREVIOUS_TAG
                    + KubernetesCluster.LIGHT_JVM);
            assertThat(cluster.refusal("--reuse-values --set image.tag=")).contains("of 3 are ready");
            cluster.awaitBrokers(3);
            var load = new NumberLoad(cluster);
            load.awaitProgress();
            JsonNode before = podSpec(cluster);
            String password = cluster.adminPassword();

            assertThat(cluster.helm("--reuse-values --set image.tag="))
                    .contains("keeps the defaults of the chart 1.0.0");
            cluster.awaitBrokers(3);

            assertThat(withoutPasswordFile(podSpec(cluster)).toString().replaceAll("\"image\":\"[^\"]*\"", ""))
                    .isEqualTo(before.toString().replaceAll("\"image\":\"[^\"]*\"", ""));
            assertThat(cluster.adminPassword()).isEqualTo(password);
            assertThat(cluster.curl("millrace", "8081/subjects")).isEqualTo("[]");
            assertThat(cluster.curl("millrace-http", "8081/subjects")).isEqualTo("[]");
            load.verify();

            cluster.run("kubectl uncordon " + String.join(" ", StandInKubelet.NODES));
            cluster.helm("--reuse-values --set defaults=safe");
            cluster.awaitBrokers(3);

            assertThat(cluster.ofBrokers("/spec/nodeName")).doesNotHaveDuplicates();
            assertThat(cluster.ofBrokers("/spec/containers/0/resources/limits/memory"))
                    .isEqualTo(List.of("1Gi", "1Gi", "1Gi"));
            cluster.assertRacksAreTheZonesOfTheNodes();
            load.verify();
        }
    }

    /** Every release gets the file through which the brokers follow the password of admin. */
    private static JsonNode withoutPasswordFile(JsonNode spec) {
        Set<String> added = Set.of("admin-password", "MILLRACE_ADMIN_PASSWORD_FILE");
        for (String list : List.of("/volumes", "/containers/0/env", "/containers/0/volumeMounts")) {
            ((ArrayNode) spec.at(list))
                    .removeIf(each -> added.contains(each.path("name").asText()));
        }
        return spec;
    }

    private static JsonNode podSpec(KubernetesCluster cluster) throws Exception {
        return cluster.api.get(KubernetesApi.APPS + "statefulsets/millrace").at("/spec/template/spec");
    }
}
