package io.millrace.packages;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the chart's refusals, its rules for upgrades and the addresses of the brokers. */
class HelmTemplatesTest {
    private static final String NODE_PORT = "external.type=NodePort,external.host=nodes.example.com";

    private final Path directory;
    private final ChartCopy chart;

    HelmTemplatesTest(@TempDir Path directory) throws Exception {
        this.directory = directory;
        chart = new ChartCopy(directory);
    }

    @Test
    void scalingRestartsNoPod() throws Exception {
        JsonNode three = brokers(chart.render("--set", NODE_PORT)).at("/spec/template");

        for (int replicas : new int[] {1, 2, 5}) {
            assertThat(brokers(chart.render("--set", NODE_PORT + ",replicas=" + replicas))
                            .at("/spec/template"))
                    .isEqualTo(three);
        }
        assertThat(brokers(chart.render("--set", NODE_PORT + ",config.durability=memory"))
                        .at("/spec/template"))
                .isNotEqualTo(three);
    }

    @Test
    void servesTheSchemaRegistryAndTheHttpApiOnlyIfEnabledAndOnlyFromReadyPods() throws Exception {
        RenderedChart enabled = chart.render("--set", "schemaRegistry.enabled=true,http.enabled=true");

        JsonNode service = enabled.find("Service", "millrace-http").path("spec");
        assertThat(service.findValuesAsText("port")).containsExactly("8081", "8082");
        assertThat(service.has("publishNotReadyAddresses")).isFalse();
        assertThat(enabled.find("Service", "millrace").findValuesAsText("port")).containsExactly("9092");
        assertThat(enabled.objects().toString())
                .contains("schema.registry.listen=0.0.0.0:8081", "http.listen=0.0.0.0:8082");
        assertThat(chart.render().objects().toString()).doesNotContain("schema.registry.listen", "http.listen");
    }

    @Test
    void givesBrokersTheServiceAccountForTheirBucket() throws Exception {
        String account = "/spec/template/spec/serviceAccountName";

        assertThat(brokers(chart.render("--set", "serviceAccountName=archive"))
                        .at(account)
                        .asText())
                .isEqualTo("archive");
        assertThat(brokers(chart.render("--set", "rack.enabled=false"))
                        .at(account)
                        .isMissingNode())
                .isTrue();
    }

    @Test
    void refusesToRestartBrokersWhileOneIsNotReady() throws Exception {
        String twoReady = installed(2);

        assertThat(chart.refusal(twoReady, "--set", "image.tag=2")).contains("only 2 of 3 are ready");
        chart.render(twoReady, "--set", "image.tag=2,restartWhileUnready=true");
        chart.render(twoReady, "--set", "replicas=4");
        chart.render(installed(3), "--set", "image.tag=2");
    }

    @Test
    void refusesToRestartBrokersWhileItRemovesOthers() throws Exception {
        String allReady = installed(3);

        assertThat(chart.refusal(allReady, "--set", "image.tag=2,replicas=2"))
                .contains("Upgrade with replicas=3 first");
        assertThat(RenderedChart.arguments(
                        chart.render(allReady, "--set", "replicas=2").find("Job", "millrace-drain")))
                .endsWith("drain", "2");
    }

    @Test
    void gracePeriodIncludesTheWaitBeforeAStop() throws Exception {
        JsonNode waiting = brokers(chart.render("--set", "stopWaitSeconds=600"));
        assertThat(RenderedChart.preStopHook(waiting)).endsWith("/etc/millrace/config/before-stop.sh", "600");
        assertThat(waiting.at("/spec/template/spec/terminationGracePeriodSeconds")
                        .asInt())
                .isEqualTo(690);
        assertThat(RenderedChart.preStopHook(brokers(chart.render("--set", "stopWaitSeconds=null"))))
                .endsWith("120");
        assertThat(RenderedChart.preStopHook(brokers(chart.render("--set", "stopWaitSeconds=0"))))
                .isEmpty();
    }

    /** The command would wait for an hour. Kubernetes deletes the name of the service with the release, but not the pod's own. */
    @Test
    void waitBeforeAStopEndsWhenTheServiceOfTheBrokersIsGone() throws Exception {
        Path bin = Files.createDirectory(directory.resolve("bin"));
        Files.writeString(bin.resolve("millrace"), "#!/bin/sh\necho \"$@\"\nexec sleep 3600\n");
        Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 millrace-2.brokers brokers\n");
        var hook = new ChildProcess(
                List.of("unshare", "--net", "--mount", "sh", "-ec", """
            ip link set lo up; mount --bind "$0" /etc/hosts; chmod +x "$1/millrace"
            PATH=$1:$PATH HOSTNAME=millrace-2 MILLRACE_BOOTSTRAP=millrace-2.brokers:9092 exec bash helm/scripts/before-stop.sh 3600
            """, hosts.toString(), bin.toString()));
        hook.awaitOutput("cluster safe-to-stop 2 --max-wait 3600");

        Files.writeString(hosts, "127.0.0.1 millrace-2.brokers\n");

        hook.finish();
    }

    /** The stand-in accepts only the new password, which reaches the pod after the first attempt. */
    @Test
    void waitBeforeAStopLogsInWithTheChangedPasswordOfTheSecret() throws Exception {
        Files.writeString(directory.resolve("password"), "old");
        Files.writeString(Files.createDirectory(directory.resolve("bin")).resolve("millrace"), """
            #!/bin/sh
            grep -q 'password="new"' "$MILLRACE_CLIENT_CONFIG" && exec echo 'It can be stopped.'
            echo new >"$MILLRACE_ADMIN_PASSWORD_FILE"; echo 'millrace: Authentication failed' >&2; exit 1
            """);

        String output = ChildProcess.run("sh", "-ec", """
            chmod +x "$0/bin/millrace"
            export MILLRACE_ADMIN_PASSWORD=old MILLRACE_ADMIN_PASSWORD_FILE=$0/password MILLRACE_CLIENT_CONFIG=$0/client.properties
            PATH=$0/bin:$PATH HOSTNAME=millrace-2 MILLRACE_BOOTSTRAP=millrace-2.127.0.0.1:9092 bash helm/scripts/before-stop.sh 600
            """, directory.toString());

        assertThat(output).isEqualTo("It can be stopped.\n");
    }

    @Test
    void jobGetsThePasswordsOfUsersAndRunsAgainWhenTheyChange() throws Exception {
        String values = chart.values("apply: {files: {a.yaml: '{}'}, secretName: users, allowRemoval: [acls, users]}");
        JsonNode job = chart.render(values).all("Job").getFirst();
        String changed =
                ChartCopy.installed(RenderedChart.parse("{kind: Secret, metadata: {name: users, resourceVersion: '2'}}")
                        .objects()
                        .getFirst());

        assertThat(RenderedChart.arguments(job)).endsWith("--allow-removal=acls,users");
        assertThat(job.toString()).contains("\"secretName\":\"users\"", "/etc/millrace/secrets");
        JsonNode next = chart.render(values, changed).all("Job").getFirst();
        assertThat(next.at("/metadata/name")).isNotEqualTo(job.at("/metadata/name"));
        assertThat(RenderedChart.arguments(chart.render(values, "--set=apply.allowRemoval=true")
                        .all("Job")
                        .getFirst()))
                .endsWith("--allow-removal");
    }

    @Test
    void refusesOtherVolumesForAnInstalledStatefulSet() throws Exception {
        assertThat(chart.refusal(installed(3), "--set", "storage.size=1Ti")).contains("--cascade=orphan");
    }

    @Test
    void refusesLabelsOfVolumesThatTheOlderChartHasIgnored() throws Exception {
        ObjectNode set = installedBrokers(3);
        set.withObject("/metadata/annotations").remove("checksum/storage");

        chart.render(ChartCopy.installed(set));
        assertThat(chart.refusal(ChartCopy.installed(set), "--set", "storage.labels.team=a"))
                .contains("--cascade=orphan");
    }

    @Test
    void refusesAnotherNameForInstalledBrokers() throws Exception {
        ObjectNode set = installedBrokers(3);
        ObjectNode list = set.objectNode().put("kind", "StatefulSet");
        list.putArray("items").add(set);

        assertThat(chart.refusal(ChartCopy.installed(list), "--set", "fullnameOverride=kafka"))
                .contains("Set fullnameOverride=millrace.");
        set.withObject("/spec/selector/matchLabels").put("app.kubernetes.io/instance", "another-release");
        chart.render(ChartCopy.installed(list), "--set", "fullnameOverride=kafka");
    }

    @Test
    void letsKubernetesRefuseAnotherNameIfTheReleaseCannotBeSeen() throws Exception {
        String name = "millrace-fullname-must-not-change";
        var first = chart.render().find("ConfigMap", name);
        var renamed = chart.render("--set", "fullnameOverride=kafka").find("ConfigMap", name);

        assertThat(first.path("immutable").asBoolean()).isTrue();
        assertThat(renamed.path("data")).isNotEqualTo(first.path("data"));
        assertThat(chart.render("--set", "replicas=5").find("ConfigMap", name)).isEqualTo(first);
    }

    @Test
    void refusesToTurnTlsOnOrOffInARollingRestart() throws Exception {
        String withoutTls = "--set=tls.secretName=,insecure=true";

        assertThat(chart.refusal(installed(3), withoutTls)).contains("restarts with PLAINTEXT");
        assertThat(chart.refusal(ChartCopy.installed(installedBrokers(3, withoutTls))))
                .contains("restarts with SASL_SSL");
    }

    @Test
    void toolsThatOnlyRenderCanNeitherReplaceNorPruneTheCredentials() throws Exception {
        JsonNode rendered = chart.render().find("Secret", "millrace-credentials");

        assertThat(rendered.path("immutable").asBoolean()).isTrue();
        assertThat(rendered.at("/metadata/annotations").toString()).contains("Prune=false");
        String namespace = ChartCopy.installed(RenderedChart.parse("{kind: Namespace, metadata: {name: kube-system}}")
                .objects()
                .getFirst());
        assertThat(chart.render(namespace)
                        .find("Secret", "millrace-credentials")
                        .fieldNames())
                .toIterable()
                .doesNotContain("immutable");
    }

    @Test
    void refusesAFileThatTheJobWouldSkip() throws Exception {
        String files = chart.values("apply: {files: {a.yaml: 'schemas: {a: {file: a.avsc}}', a.avsc: '{}'}}");

        chart.render(files);
        assertThat(chart.refusal(files, "--set", "apply.files.team\\.yalm=a")).contains("would skip team.yalm");
    }

    /** The command is a stand-in that finds no worker at first. */
    @Test
    void setupWaitsForAWorkerAndAppliesItsAclsWithTheFiles() throws Exception {
        Files.writeString(Files.createDirectory(directory.resolve("mounted")).resolve("a.yaml"), "{}");
        Path bin = Files.createDirectory(directory.resolve("bin"));
        Files.writeString(bin.resolve("sleep"), "#!/bin/sh\ntouch worker\n");
        Files.writeString(bin.resolve("millrace"), """
            #!/bin/sh
            case "$1 $2" in
              'cluster status') echo '0 host:9092 running' ;;
              'apply files') [ -e worker ] || { echo 'connector a: No worker is running.' >&2; exit 1; }; echo "$*:" $(find files -type f | sort) ;;
            esac
            """);

        String output = new ChildProcess(
                        List.of("sh", "-ec", """
            chmod +x "$0"/bin/*; sed -i "s|/tmp|$0|; s|/etc/millrace/files|$0/mounted|" "$1"
            PATH=$0/bin:$PATH HAS_WORKERS=true WORKER_ACLS={} WORKER_PASSWORD=a bash "$1" 1 --prune
            """, directory.toString(), chart.directory + "/scripts/setup.sh"))
                .finish();

        assertThat(output)
                .contains(
                        "Waiting for a worker",
                        "--prune --timeout 60: files/a.yaml files/chart/user.yaml files/chart/workers.yaml");
    }

    @Test
    void mountsTheLoginForThePrimaryInTheJobOfAStandby() throws Exception {
        JsonNode pod = chart.render(
                        "--set", "standby.from=east:9092,standby.secretName=east,standby.options={--keep,6h}")
                .all("Job")
                .getFirst()
                .at("/spec/template/spec");

        assertThat(pod.at("/containers/0/args").valueStream().map(JsonNode::asText))
                .endsWith(
                        "3",
                        "--from",
                        "east:9092",
                        "--from-config",
                        "/etc/millrace/primary/client.properties",
                        "--keep",
                        "6h");
        assertThat(pod.path("volumes").findValuesAsText("secretName")).contains("east");
        assertThat(pod.findValuesAsText("mountPath")).contains("/etc/millrace/primary");
    }

    @ParameterizedTest
    @CsvSource({
        "none, '', 0, true",
        "following, orders, 0, true",
        "stopped, orders, 1, true",
        "promoting, orders, 0, false",
        "none, orders, 0, false"
    })
    void jobOfAStandbyLeavesAPromotedClusterAsItIs(String state, String topics, int exitCode, boolean creates)
            throws Exception {
        Path bin = Files.createDirectory(directory.resolve("bin"));
        Files.writeString(bin.resolve("millrace"), """
            #!/bin/sh
            case "$1 $2" in
              'cluster status') echo '0 host:9092 running' ;;
              'standby status') echo '{"state":"%s"}'; exit %d ;;
              'topic list') echo %s ;;
              *) echo "$*" ;;
            esac
            """.formatted(state, exitCode, topics));

        String output = new ChildProcess(List.of(
                        "sh",
                        "-ec",
                        "chmod +x \"$0\"/*; PATH=$0:$PATH bash \"$1\" 1 --from east:9092",
                        bin.toString(),
                        chart.directory + "/scripts/standby.sh"))
                .finish();

        assertThat(output).contains(creates ? "standby create --from east:9092" : "stays as it is");
    }

    @Test
    void givesEachBrokerANodePort() throws Exception {
        var rendered = chart.render("--set", NODE_PORT);

        JsonNode service = rendered.find("Service", "millrace-2-external").path("spec");
        assertThat(service.at("/ports/0/nodePort").asInt()).isEqualTo(31_092);
        assertThat(service.path("selector").toString()).contains("millrace-2");
        assertThat(RenderedChart.arguments(brokers(rendered))).endsWith("nodes.example.com", "31090");
    }

    @Test
    void givesEachBrokerALoadBalancer() throws Exception {
        JsonNode service = chart.render("--set-json", """
            external={"type":"LoadBalancer","host":"b{id}.example.com","annotations":{"dns":"b{id}.example.com"}}\
            """).find("Service", "millrace-1-external");

        assertThat(service.at("/spec/type").asText()).isEqualTo("LoadBalancer");
        assertThat(service.at("/metadata/annotations/dns").asText()).isEqualTo("b1.example.com");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        external.type=Ingress                                                  | must be NodePort or LoadBalancer
        external.type=NodePort                                                 | must be a host name
        external.type=NodePort,external.host=a,external.firstNodePort=65535    | must be a port
        external.type=LoadBalancer,external.host=a                             | must contain {id}
        external.type=NodePort,external.host=a,tls.secretName=,insecure=true   | need TLS and passwords
        console.publicUrl=https://a,tls.secretName=,insecure=true              | would have full access
        console.publicUrl=http://a                                             | must be an https URL
        storage.sise=500Gi                                                     | sise
        connect.replica=2                                                      | replica
        clusterName=a b                                                        | clusterName
        apply.files.cluster\\.json=a                                           | .yaml or .yml
        config.node.id=1                                                       | Remove it from config
        config.metrics.listen=9464                                             | Remove metrics.listen
        config.num.partitions=1,config.num\\.partitions=2                      | num.partitions is set twice
        config.a[0].b=1                                                        | only texts and numbers
        podLabels.app\\.kubernetes\\.io/name=a                                  | Remove it from podLabels
        singleSignOn.groupsClaim=groups                                        | Set singleSignOn.issuer
        singleSignOn.issuer=https://a,tls.secretName=,insecure=true            | needs TLS
        standby.from=a:9092,connect.enabled=true                               | after its promotion
        ingress.enabled=true                                                   | Set console.publicUrl
        networkPolicy.enabled=true,console.publicUrl=https://a                 | would block the console
        networkPolicy.enabled=true,serviceMonitor.enabled=true                 | would block the metrics
        """)
    void refusesUnsafeOrIncompleteValues(String values, String message) throws Exception {
        assertThat(chart.refusal("--set", values)).contains(message);
    }

    /** Returns the option that makes a default installation the installed one. */
    private String installed(int readyReplicas) throws Exception {
        return ChartCopy.installed(installedBrokers(readyReplicas));
    }

    private ObjectNode installedBrokers(int readyReplicas, String... options) throws Exception {
        ObjectNode set = (ObjectNode) brokers(chart.render(options));
        set.putObject("status").put("readyReplicas", readyReplicas);
        return set;
    }

    private static JsonNode brokers(RenderedChart rendered) {
        return rendered.find("StatefulSet", "millrace");
    }

    @Test
    void onlyHelmGetsTheCheckBeforeARollback() throws Exception {
        JsonNode job = chart.render("--set-json=global={\"StatefulSet\":{\"items\":[]}}")
                .find("Job", "millrace-rollback");

        assertThat(job.at("/metadata/annotations").toString()).contains("pre-rollback");
        assertThat(RenderedChart.arguments(job)).endsWith("/etc/millrace/config/before-rollback.sh", "3");
        assertThat(chart.render().all("Job")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"echo 3 host:9092 running, 1", "echo 2 host:9092 running, 0", "exit 3, 0"})
    void refusesOnlyARollbackThatStopsBrokersOfTheCluster(String status, int exitCode) throws Exception {
        Path bin = Files.createDirectory(directory.resolve("bin"));
        Files.writeString(bin.resolve("millrace"), "#!/bin/sh\n" + status);

        try (var script = new ChildProcess(List.of(
                "sh",
                "-ec",
                "chmod +x \"$0\"/*; PATH=$0:$PATH bash \"$1\" 3",
                bin.toString(),
                chart.directory + "/scripts/before-rollback.sh"))) {
            assertThat(script.exitCode()).isEqualTo(exitCode);
        }
    }
}
