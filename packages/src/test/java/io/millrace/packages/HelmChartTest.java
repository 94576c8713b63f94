package io.millrace.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Renders the chart with TLS, and runs its pods from the image. */
class HelmChartTest {
    private static final String DOMAIN = "millrace-brokers.default.svc.cluster.local";
    private static final String EXTERNAL =
            "--set external.type=LoadBalancer --set-literal 'external.host=broker-{id}.example.com' "
                    + "--set console.publicUrl=https://ops.example.com/millrace ";

    private final Path directory;
    private final String release;

    @AutoClose
    private final ImageRunner image;

    HelmChartTest(@TempDir Path directory) throws Exception {
        this.directory = directory;
        image = new ImageRunner(directory);
        release = "millrace '" + BuiltPackages.endingWith("chart.tgz") + "' --set tls.secretName=certificate ";
        ChildProcess.run("sh", "-ec", """
            mkdir "$0"; cd "$0"
            openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=millrace -addext "subjectAltName=DNS:*.$1,DNS:*.example.com" -keyout tls.key -out ca.crt
            cat tls.key ca.crt >tls-combined.pem
            """, directory.resolve("certificate").toString(), DOMAIN);
    }

    @Test
    void podServesClientsAndProbes() throws Exception {
        var chart = RenderedChart.parse(
                run(
                        image.host("operator"),
                        "helm template " + release
                                + "--set replicas=1,serviceMonitor.enabled=true --set-json 'config={\"log.retention.bytes\":10000000000,\"durability\":\"memory\"}'"));
        JsonNode brokers = chart.find("StatefulSet", "millrace");
        var pod = pod(chart, brokers, "millrace-0");

        var broker = pod.start(RenderedChart.arguments(brokers));
        broker.awaitOutput("is ready");

        for (JsonNode probe : RenderedChart.container(brokers).findValues("httpGet")) {
            run(
                    pod,
                    "curl -fsS --retry 6 http://127.0.0.1:9464"
                            + probe.path("path").asText());
        }
        awaitReady(pod, brokers);
        assertThat(pod.start("sh", "-c", ImageTest.FIRST_RECORD).finish()).contains("hello\n");
        assertThat(chart.find("ServiceMonitor", "millrace").at("/spec/selector/matchLabels"))
                .isEqualTo(chart.find("Service", "millrace-brokers").at("/metadata/labels"));
        var hook = pod.start(RenderedChart.preStopHook(brokers));
        assertThat(hook.exitCode()).isOne();
        assertThat(hook.output()).contains("the only voter").doesNotContain("Waiting");
        broker.terminate();
    }

    @Test
    void addedPodServesExternalClientsAndWaitsForTheBrokerBeforeIt() throws Exception {
        var operator = image.host("operator");
        String template = "helm template " + release + EXTERNAL
                + "--set tls.credentialsSecretName=millrace-credentials --set replicas=";
        String credentials = run(operator, "helm template " + release + "--show-only templates/credentials.yaml");
        var one = RenderedChart.parse(credentials + run(operator, template + 1));
        var two = RenderedChart.parse(credentials + run(operator, template + 2));
        JsonNode set = two.find("StatefulSet", "millrace");
        var first = pod(one, set, "millrace-0");
        var second = pod(two, set, "millrace-1");
        var firstBroker = first.start(RenderedChart.arguments(set));
        firstBroker.awaitOutput("is ready");
        second.start(RenderedChart.arguments(set)).awaitOutput("is ready");

        assertThat(second.start("cluster", "status", "--bootstrap", "broker-1.example.com:9094")
                        .finish())
                .contains("broker-0.example.com:9094", "broker-1.example.com:9094");
        assertThat(run(
                        operator,
                        "curl -fsS --cacert ~/certificate/ca.crt --connect-to ::" + first.address()
                                + ":9080 https://ops.example.com/millrace/"))
                .contains("<html");
        awaitReady(second, set);

        firstBroker.terminate();
        awaitReady(second, set);
        second.start("sh", "-c", "rm /tmp/earlier-*").finish(); // as in a pod that an upgrade has replaced
        var probe = second.start(RenderedChart.readinessProbe(set));
        assertThat(probe.exitCode()).isOne();
        assertThat(probe.output()).contains("millrace-0." + DOMAIN + " is not ready");
    }

    private static void awaitReady(ImageRunner.Host pod, JsonNode workload) {
        await().atMost(ChildProcess.TIMEOUT)
                .until(() -> pod.start(RenderedChart.readinessProbe(workload)).exitCode() == 0);
    }

    @Test
    void rendersWithoutTlsOnlyIfInsecureIsSet() throws Exception {
        var operator = image.host("operator");
        String withoutTls = "helm template " + release + "--set tls.secretName=";

        assertThat(run(operator, "! " + withoutTls + " 2>&1")).contains("Set tls.secretName");
        assertThat(run(operator, withoutTls + ",insecure=true")).contains("listeners=PLAINTEXT");
    }

    @Test
    @Tag("slow")
    void apiServerAcceptsTheChartAndScalingDownKeepsAllRecords() throws Exception {
        var chart = installAndRenderScaleDown();
        JsonNode set = chart.find("StatefulSet", "millrace");
        var pods = List.of(pod(chart, set, "millrace-0"), pod(chart, set, "millrace-1"), pod(chart, set, "millrace-2"));
        List<ChildProcess> brokers = new ArrayList<>();
        for (var pod : pods) {
            brokers.add(pod.start(RenderedChart.arguments(set)));
        }
        for (var broker : brokers) {
            broker.awaitOutput("is ready");
        }
        var first = pods.getFirst();
        first.start(
                        "bash",
                        "-ec",
                        "millrace topic create orders --partitions 3 --replication-factor 1; printf '{\"key\":\"%s\",\"value\":\"v\"}\\n' {1..30} | millrace produce orders --format json")
                .finish();
        first.start("bash", "/etc/millrace/config/scale-down.sh", "drain", "1").awaitOutput("no majority");

        runJob(chart, "millrace-drain");
        brokers.getLast().terminate();
        runJob(chart, "millrace-remove");

        assertThat(first.start("cluster", "status").finish())
                .contains("millrace-1")
                .doesNotContain("millrace-2");
        assertThat(first.start("consume", "orders", "--until-end").finish()).isEqualTo("v\n".repeat(30));
        pods.getLast().start(RenderedChart.arguments(set)).awaitOutput("is ready");
        assertThat(first.start("cluster", "status").finish()).containsPattern("millrace-2.* running");
    }

    /** Returns the installed objects, followed by those of an upgrade to two brokers. The API server has validated all of them. */
    private RenderedChart installAndRenderScaleDown() throws Exception {
        var operator = image.host("operator");
        try (var server = operator.beside("exec src/test/sh/run-api-server " + directory)) {
            server.awaitOutput("The API server is ready");
            run(operator, "helm install " + release + EXTERNAL);
            String installed = run(operator, "helm get manifest millrace");
            assertThat(run(operator, "! helm upgrade " + release + EXTERNAL + "--set image.tag=2 2>&1"))
                    .contains("only 0 of 3 are ready");
            String upgraded = run(
                    operator,
                    "helm template --dry-run=server --is-upgrade " + release + EXTERNAL
                            + "--set replicas=2 | tee ~/upgrade.yaml");
            run(
                    operator,
                    "kubectl apply --server-side --force-conflicts --dry-run=server --validate=strict --warnings-as-errors -f ~/upgrade.yaml");
            assertThat(RenderedChart.parse(upgraded).find("Secret", "millrace-credentials"))
                    .isEqualTo(RenderedChart.parse(installed).find("Secret", "millrace-credentials"));
            return RenderedChart.parse(installed + upgraded);
        }
    }

    private void runJob(RenderedChart chart, String name) throws Exception {
        JsonNode job = chart.find("Job", name);
        pod(chart, job, name).start(RenderedChart.arguments(job)).finish();
    }

    private ImageRunner.Host pod(RenderedChart chart, JsonNode workload, String name) throws Exception {
        var pod = image.host(name, name + '.' + DOMAIN, name.replace("millrace", "broker") + ".example.com");
        chart.prepare(pod, workload, directory);
        return pod;
    }

    private String run(ImageRunner.Host host, String script) throws Exception {
        return host.beside("export HOME=" + directory + "; export KUBECONFIG=~/kubeconfig; " + script)
                .finish();
    }
}
