package io.millrace.packages;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Renders a copy of the chart that takes the installed StatefulSet from a value instead of an API server. */
class HelmTemplatesTest {
    private static final String NODE_PORT = "external.type=NodePort,external.host=nodes.example.com";

    private final Path chart;

    HelmTemplatesTest(@TempDir Path directory) throws Exception {
        chart = directory.resolve("millrace");
        ChildProcess.run("cp", "-r", "helm", chart.toString());
        Path helpers = chart.resolve("templates/_helpers.tpl");
        Files.writeString(
                helpers,
                Files.readString(helpers).replaceFirst("lookup \"apps/v1\"[^|]*", ".Values.installed | default dict "));
    }

    @Test
    void scalingRestartsNoPod() throws Exception {
        JsonNode three = brokers(render("--set", NODE_PORT)).at("/spec/template");

        for (int replicas : new int[] {1, 2, 5}) {
            assertThat(brokers(render("--set", NODE_PORT + ",replicas=" + replicas))
                            .at("/spec/template"))
                    .isEqualTo(three);
        }
        assertThat(brokers(render("--set", NODE_PORT + ",config.durability=memory"))
                        .at("/spec/template"))
                .isNotEqualTo(three);
    }

    @Test
    void servesTheSchemaRegistryAndTheHttpApiOnlyIfEnabled() throws Exception {
        RenderedChart enabled = render("--set", "schemaRegistry.enabled=true,http.enabled=true");

        assertThat(enabled.find("Service", "millrace").at("/spec/ports/1/port").asInt())
                .isEqualTo(8081);
        assertThat(enabled.objects().toString())
                .contains("schema.registry.listen=0.0.0.0:8081", "http.listen=0.0.0.0:8082");
        assertThat(render().objects().toString()).doesNotContain("schema.registry.listen", "http.listen");
    }

    @Test
    void givesBrokersTheServiceAccountForTheirBucket() throws Exception {
        String account = "/spec/template/spec/serviceAccountName";

        assertThat(brokers(render("--set", "serviceAccountName=archive"))
                        .at(account)
                        .asText())
                .isEqualTo("archive");
        assertThat(brokers(render()).at(account).isMissingNode()).isTrue();
    }

    @Test
    void refusesToRestartBrokersWhileOneIsNotReady() throws Exception {
        String twoReady = installed(2);

        assertThat(refusal(twoReady, "--set", "image.tag=2")).contains("only 2 of 3 are ready");
        render(twoReady, "--set", "image.tag=2,restartWhileUnready=true");
        render(twoReady, "--set", "replicas=4");
        render(installed(3), "--set", "image.tag=2");
    }

    @Test
    void refusesToRestartBrokersWhileItRemovesOthers() throws Exception {
        String allReady = installed(3);

        assertThat(refusal(allReady, "--set", "image.tag=2,replicas=2")).contains("Upgrade with replicas=3 first");
        assertThat(RenderedChart.arguments(
                        render(allReady, "--set", "replicas=2").find("Job", "millrace-drain")))
                .endsWith("drain", "2");
    }

    @Test
    void gracePeriodIncludesTheWaitBeforeAStop() throws Exception {
        JsonNode waiting = brokers(render("--set", "stopWaitSeconds=600"));
        assertThat(RenderedChart.preStopHook(waiting)).endsWith("/etc/millrace/config/before-stop.sh", "600");
        assertThat(waiting.at("/spec/template/spec/terminationGracePeriodSeconds")
                        .asInt())
                .isEqualTo(690);
        assertThat(RenderedChart.preStopHook(brokers(render("--set", "stopWaitSeconds=null"))))
                .endsWith("120");
        assertThat(RenderedChart.preStopHook(brokers(render("--set", "stopWaitSeconds=0"))))
                .isEmpty();
    }

    /** The command would wait for an hour. A closed socket stands for the pod's name, which is deleted with the release. */
    @Test
    void waitBeforeAStopEndsWhenTheAddressOfThePodIsGone() throws Exception {
        Path command =
                Files.writeString(chart.resolveSibling("millrace.sh"), "#!/bin/sh\necho \"$@\"\nexec sleep 3600\n");
        Path bin = Files.createDirectory(chart.resolveSibling("bin"));
        ChildProcess.run("install", command.toString(), bin.resolve("millrace").toString());
        ChildProcess hook;
        try (var pod = new ServerSocket(0, 1_000, InetAddress.getLoopbackAddress())) {
            hook = new ChildProcess(List.of(
                    "env",
                    "PATH=" + bin + ":" + System.getenv("PATH"),
                    "HOSTNAME=millrace-2",
                    "MILLRACE_BOOTSTRAP=" + pod.getInetAddress().getHostAddress() + ":" + pod.getLocalPort(),
                    "bash",
                    "helm/scripts/before-stop.sh",
                    "3600"));
            hook.awaitOutput("cluster safe-to-stop 2 --max-wait 3600");
        }
        hook.finish();
    }

    @Test
    void givesEachBrokerANodePort() throws Exception {
        var rendered = render("--set", NODE_PORT);

        JsonNode service = rendered.find("Service", "millrace-2-external").path("spec");
        assertThat(service.at("/ports/0/nodePort").asInt()).isEqualTo(31_092);
        assertThat(service.path("selector").toString()).contains("millrace-2");
        assertThat(RenderedChart.arguments(brokers(rendered))).endsWith("nodes.example.com", "31090");
    }

    @Test
    void givesEachBrokerALoadBalancer() throws Exception {
        JsonNode service = render("--set-json", """
            external={"type":"LoadBalancer","host":"b{id}.example.com","annotations":{"dns":"b{id}.example.com"}}\
            """).find("Service", "millrace-1-external");

        assertThat(service.at("/spec/type").asText()).isEqualTo("LoadBalancer");
        assertThat(service.at("/metadata/annotations/dns").asText()).isEqualTo("b1.example.com");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        external.type=Ingress                                                  | must be NodePort or LoadBalancer
        external.type=NodePort                                                 | must be a host name
        external.type=NodePort,external.host=a,external.firstNodePort=x        | must be a port
        external.type=LoadBalancer,external.host=a                             | must contain {id}
        external.type=NodePort,external.host=a,tls.secretName=,insecure=true   | need TLS and passwords
        console.publicUrl=https://a,tls.secretName=,insecure=true              | would have full access
        console.publicUrl=http://a                                             | must be an https URL
        """)
    void refusesUnsafeOrIncompleteValues(String values, String message) throws Exception {
        assertThat(refusal("--set", values)).contains(message);
    }

    /** Returns the option that makes a default installation the installed one. */
    private String installed(int readyReplicas) throws Exception {
        ObjectNode set = (ObjectNode) brokers(render());
        set.putObject("status").put("readyReplicas", readyReplicas);
        return "--set-json=installed=" + set;
    }

    private static JsonNode brokers(RenderedChart rendered) {
        return rendered.find("StatefulSet", "millrace");
    }

    private RenderedChart render(String... options) throws Exception {
        return RenderedChart.parse(helm(options).finish());
    }

    private String refusal(String... options) throws Exception {
        try (var helm = helm(options)) {
            assertThat(helm.exitCode()).isOne();
            return helm.output();
        }
    }

    private ChildProcess helm(String... options) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                "env",
                "HOME=" + chart.getParent(),
                "helm",
                "template",
                "millrace",
                chart.toString(),
                "--set",
                "tls.secretName=certificate"));
        command.addAll(List.of(options));
        return new ChildProcess(command);
    }
}
