package io.millrace.packages;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the chart's defaults, and the effect of its values. */
class HelmValuesTest {
    private static final String OPTIONS = """
        http: {enabled: true}
        console: {publicUrl: 'https://ops.example.com:8443/millrace/'}
        ingress: {enabled: true}
        networkPolicy: {enabled: true, console: [{podSelector: {matchLabels: {app: proxy}}}]}
        connect: {enabled: true}
        prometheusRule: {enabled: true, kafkaNames: true}
        dashboard: {enabled: true}
        apply: {files: {cluster.yaml: 'topics: {no: {}}'}}
        """;

    private final ChartCopy chart;

    HelmValuesTest(@TempDir Path directory) throws Exception {
        chart = new ChartCopy(directory);
    }

    @Test
    void newReleaseHasOneBrokerForEachNodeARackAndAMemoryLimit() throws Exception {
        RenderedChart release = chart.render();
        JsonNode pod = brokerPod(release);

        assertThat(pod.at("/affinity/podAntiAffinity/requiredDuringSchedulingIgnoredDuringExecution/0/topologyKey")
                        .asText())
                .isEqualTo("kubernetes.io/hostname");
        assertThat(pod.at("/initContainers/0/args").toString()).contains("topology.kubernetes.io/zone");
        assertThat(release.all("ClusterRoleBinding").getFirst().at("/subjects/0/name"))
                .isEqualTo(pod.path("serviceAccountName"));
        assertThat(pod.at("/containers/0/volumeMounts").toString()).doesNotContain("api-access");
        assertThat(pod.at("/containers/0/resources").findValuesAsText("memory")).containsExactly("2Gi", "2Gi");
    }

    @Test
    void memoryLimitFollowsTheRequestAndAnOwnRackReplacesTheZone() throws Exception {
        RenderedChart release =
                chart.render("--set", "resources.requests.memory=8Gi,config.broker.rack=mine,oneBrokerPerNode=false");

        assertThat(brokerPod(release)
                        .at("/containers/0/resources/limits/memory")
                        .asText())
                .isEqualTo("8Gi");
        assertThat(brokerPod(release).fieldNames()).toIterable().doesNotContain("initContainers", "affinity");
        assertThat(release.all("ClusterRole")).isEmpty();
    }

    @Test
    void releaseOfTheOlderChartKeepsItsDefaultsUntilItAsksForTheSafeOnes() throws Exception {
        String features = "--set=http.enabled=true,console.publicUrl=https://a";
        String older = ChartCopy.installed(yaml("{kind: ConfigMap, metadata: {name: millrace}}"));

        RenderedChart kept = chart.render(older, features);

        assertThat(brokerPod(kept).fieldNames())
                .toIterable()
                .doesNotContain("initContainers", "affinity", "serviceAccountName");
        assertThat(brokerPod(kept).at("/containers/0/resources"))
                .isEqualTo(yaml("{requests: {cpu: 250m, memory: 1Gi}}"));
        assertThat(kept.find("Service", "millrace").findValuesAsText("port")).contains("8082");
        assertThat(kept.find("Service", "millrace-console").at("/spec/selector").toString())
                .contains("millrace-0");
        assertThat(brokerPod(chart.render(installed(kept), features))).isEqualTo(brokerPod(kept));

        RenderedChart safe = chart.render(installed(kept), features, "--set=defaults=safe");

        assertThat(brokerPod(safe).has("affinity")).isTrue();
        assertThat(safe.find("Service", "millrace-console").path("spec").toString())
                .doesNotContain("millrace-0", "publishNotReady");
        assertThat(brokerPod(chart.render(installed(safe), features))).isEqualTo(brokerPod(safe));
    }

    private static String installed(RenderedChart release) {
        ObjectNode config = release.find("ConfigMap", "millrace").deepCopy();
        return ChartCopy.installed(config.without("data"));
    }

    /** With --reuse-values, Helm takes the values of the older chart instead of this one's. */
    @Test
    void valuesThatTheOlderChartLacksHaveTheSameDefaultsInTheTemplates() throws Exception {
        String[] options = {chart.values(OPTIONS), "--set=tls.credentialsSecretName=fixed"};
        RenderedChart expected = chart.render(options);
        Path file = chart.directory.resolve("values.yaml");
        ObjectNode values = (ObjectNode) yaml(Files.readString(file));

        Files.writeString(
                file,
                values.retain(
                                "replicas",
                                "image",
                                "javaOptions",
                                "storage",
                                "tls",
                                "serviceMonitor",
                                "resources",
                                "clusterDomain",
                                "podSecurityContext")
                        .toString());

        assertThat(chart.render(options)).isEqualTo(expected);
    }

    /** Sets each text, map and list of the schema that has no rule for its form to a mark of its own. */
    @Test
    void everyFreeValueReachesAnObject() throws Exception {
        JsonNode schema =
                new ObjectMapper().readTree(Path.of("helm/values.schema.json").toFile());
        ObjectNode values = (ObjectNode) yaml(OPTIONS);
        List<String> marks = new ArrayList<>();
        mark(schema, values, "mark", marks);
        values.remove("serviceAccountName"); // excludes serviceAccountAnnotations
        marks.remove("mark-serviceAccountName.");
        values.withObject("/serviceMonitor").put("enabled", true);
        values.withObject("/networkPolicy").set("monitoring", values.at("/networkPolicy/console"));
        values.withObject("/external").put("type", "LoadBalancer").put("host", "b{id}");
        values.withObject("/tls").remove("secretName");
        marks.removeAll(List.of("mark-external-type.", "mark-external-host.", "mark-tls-secretName."));

        // A standby excludes apply.files and connect.enabled.
        ObjectNode standby = values.objectNode().set("standby", values.remove("standby"));

        String rendered = chart.render(chart.values(values.toString())).objects()
                + chart.render(chart.values(standby.toString())).objects().toString();

        assertThat(marks).hasSizeGreaterThan(60);
        assertThat(marks.stream().filter(mark -> !rendered.contains(mark))).isEmpty();
    }

    private static void mark(JsonNode schema, ObjectNode values, String prefix, List<String> marks) {
        for (var property : schema.path("properties").properties()) {
            String name = property.getKey();
            JsonNode rule = property.getValue();
            String mark = prefix + '-' + name + '.';
            if (rule.has("properties")) {
                mark(rule, values.withObjectProperty(name), prefix + '-' + name, marks);
            } else if (rule.size() == 1 && !values.has(name) && !name.equals("global")) {
                switch (rule.elements().next().asText()) {
                    case "string" -> values.put(name, mark);
                    case "object", "#/definitions/texts" ->
                        values.putObject(name).put(mark, "x");
                    case "#/definitions/objects" ->
                        values.putArray(name).addObject().put("name", mark);
                    case "#/definitions/affinity" ->
                        values.putObject(name).putObject("podAntiAffinity").put(mark, "x");
                    case "#/definitions/resources" ->
                        values.putObject(name).putObject("limits").put(mark, "1");
                    default -> {
                        continue;
                    }
                }
                marks.add(mark);
            }
        }
    }

    @Test
    void configurationTakesListsNestedKeysAndSingleSignOn() throws Exception {
        RenderedChart release = chart.render(chart.values("""
            clusterName: production
            singleSignOn: {issuer: 'https://login.example.com', groupsClaim: groups}
            config: {sasl.enabled.mechanisms: [PLAIN, SCRAM-SHA-512], super.users: ['User:a', 'User:b'], log: {retention.bytes: 10000000000}}
            """));

        assertThat(release.find("ConfigMap", "millrace")
                        .at("/data/millrace.properties")
                        .asText()
                        .lines())
                .contains(
                        "sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512",
                        "super.users=User:a;User:b",
                        "log.retention.bytes=10000000000",
                        "oidc.issuer=https://login.example.com",
                        "sasl.oauthbearer.groups.claim.name=groups");
        assertThat(brokerPod(release).at("/containers/0/env"))
                .contains(yaml("{name: MILLRACE_CLUSTER_NAME, value: production}"));
    }

    @Test
    void largeNumbersKeepTheirDigits() throws Exception {
        RenderedChart release =
                chart.render(chart.values("{image: {tag: 20270101}, config: {log.retention.ms: 9223372036854775807}}"));

        assertThat(release.objects().toString()).contains("millrace:20270101", "log.retention.ms=" + Long.MAX_VALUE);
    }

    @Test
    void workersGetAccessToTheTopicsThatTheirConfigurationNames() throws Exception {
        JsonNode job = chart.render(
                        chart.values("connect: {enabled: true, config: {group.id: a, offset.storage.topic: b}}"))
                .all("Job")
                .getFirst();

        assertThat(job.findValuesAsText("value"))
                .anySatisfy(value ->
                        assertThat(value).contains("\"group\":[\"a\",", "\"topic\":[\"__millrace_connect_*\",\"b\"]"));
    }

    @Test
    void optionsAddTheirObjects() throws Exception {
        RenderedChart release = chart.render(chart.values(OPTIONS));
        Path monitoring = Path.of("distribution/src/main/monitoring");

        assertThat(release.find("PrometheusRule", "millrace").path("spec"))
                .isEqualTo(yaml(Files.readString(monitoring.resolve("prometheus-alerts.yml"))));
        assertThat(release.find("PrometheusRule", "millrace-kafka-names").path("spec"))
                .isEqualTo(yaml(Files.readString(monitoring.resolve("prometheus-kafka-names.yml"))));
        assertThat(release.find("ConfigMap", "millrace-dashboard")
                        .at("/data/millrace.json")
                        .asText())
                .isEqualTo(Files.readString(monitoring.resolve("grafana-dashboard.json")));
        JsonNode rule = release.find("Ingress", "millrace").at("/spec/rules/0");
        assertThat(rule.path("host").asText() + rule.at("/http/paths/0/path").asText())
                .isEqualTo("ops.example.com/millrace");
        JsonNode worker = release.find("Deployment", "millrace-connect").at("/spec/template");
        assertThat(worker.toString())
                .contains("connect-password", "ca.crt")
                .doesNotContain("admin-password", "cluster-key");
        assertThat(worker.at("/metadata/labels/app.kubernetes.io~1name").asText())
                .isEqualTo("millrace-connect");
    }

    @Test
    void networkPolicyWithoutClientsAdmitsOnlyNamedPods() throws Exception {
        JsonNode rules = chart.render(chart.values(OPTIONS), "--set-json=networkPolicy.clients=[]")
                .find("NetworkPolicy", "millrace")
                .at("/spec/ingress");

        assertThat(rules)
                .hasSize(3)
                .allSatisfy(rule -> assertThat(rule.path("from"))
                        .isNotEmpty()
                        .allMatch(peer -> !peer.at("/podSelector/matchLabels").isEmpty()));
        assertThat(rules.get(1).toString()).contains("millrace-connect", "8082");
    }

    @Test
    void otherFilesGiveAnotherJobThatIsNoHookAndRestartNoBroker() throws Exception {
        RenderedChart first = chart.render(chart.values("apply: {files: {a.yaml: 'topics: {no: {}}'}}"));
        RenderedChart second = chart.render(chart.values("apply: {files: {a.yaml: 'topics: {1.10: {}}'}}"));

        JsonNode job = first.all("Job").getFirst().path("metadata");
        assertThat(job.path("annotations")).isEmpty();
        assertThat(job.path("name")).isNotEqualTo(second.all("Job").getFirst().at("/metadata/name"));
        assertThat(second.find("ConfigMap", "millrace-files").at("/data/a.yaml").asText())
                .isEqualTo("topics: {1.10: {}}");
        assertThat(second.find("StatefulSet", "millrace")).isEqualTo(first.find("StatefulSet", "millrace"));
    }

    private static JsonNode brokerPod(RenderedChart release) {
        return release.find("StatefulSet", "millrace").at("/spec/template/spec");
    }

    private static JsonNode yaml(String text) {
        return RenderedChart.parse(text).objects().getFirst();
    }
}
