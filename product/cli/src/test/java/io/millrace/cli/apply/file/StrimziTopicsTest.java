package io.millrace.cli.apply.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.apply.plan.Resources;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StrimziTopicsTest {
    private static final String TOPIC = "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaTopic\n";

    private static Resources parse(String yaml) {
        return DesiredFiles.parse(Path.of("f.yaml"), yaml).resources();
    }

    @Test
    void readsDocumentsBesideOwnSections() {
        String yaml = "---\n# Source: chart/templates/topics.yaml\n" + TOPIC + """
            metadata:
              name: a
            spec:
              partitions: 3
              replicas: 2
              config:
                retention.ms: 6.048e+08
                segment.bytes: "1073741824"
                retention.bytes: -1
                min.cleanable.dirty.ratio: 0.25
                unclean.leader.election.enable: false
                cleanup.policy: compact,delete
            ---
            ---
            topics: {c: {}}
            ---
            """ + TOPIC + "metadata: {name: b}";
        Resources expected = parse("""
            topics:
              a:
                partitions: 3
                replicationFactor: 2
                config: {retention.ms: 7d, segment.bytes: 1G, retention.bytes: -1, min.cleanable.dirty.ratio: 0.25,
                  unclean.leader.election.enable: false, cleanup.policy: [compact, delete]}
              b: {}
              c: {}
            """);

        assertThat(parse(yaml)).isEqualTo(expected);
        assertThat(parse(yaml.replace("\n", "\r\n"))).isEqualTo(expected);
    }

    @Test
    void readsTheListThatKubectlPrints() {
        assertThat(parse("""
            apiVersion: v1
            items:
            - apiVersion: kafka.strimzi.io/v1
              kind: KafkaTopic
              metadata:
                annotations:
                  kubectl.kubernetes.io/last-applied-configuration: |
                    {"kind":"KafkaTopic","spec":{"partitions":1}}
                creationTimestamp: "2026-03-01T10:00:00Z"
                finalizers: [strimzi.io/topic-operator]
                labels: {strimzi.io/cluster: shop}
                managedFields:
                - fieldsV1:
                    f:spec:
                      .: {}
                name: orders---1f2e
                namespace: kafka
              spec: {config: {}, partitions: 6, topicName: Orders_V2}
              status: {topicName: Orders_V2, conditions: [{status: "True", type: Ready}]}
            - {apiVersion: kafka.strimzi.io/v1, kind: KafkaTopic, metadata: {name: o}, spec: {topicName: __consumer_offsets}}
            - {apiVersion: kafka.strimzi.io/v1, kind: KafkaTopic, metadata: {name: s}, spec: {topicName: __strimzi_store_topic}}
            kind: List
            metadata: {resourceVersion: ""}
            """)).isEqualTo(parse("topics: {Orders_V2: {partitions: 6}}"));
    }

    @Test
    void namesEachResourceOfAnotherKind() {
        assertThatThrownBy(() -> parse("""
            kind: List
            items:
            - {apiVersion: kafka.strimzi.io/v1, kind: KafkaUser, metadata: {name: ann}}
            - {apiVersion: kafka.banzaicloud.io/v1alpha1, kind: KafkaTopic, metadata: {name: a}}
            ---
            {apiVersion: v1, kind: ConfigMap}
            """))
                .hasMessageContainingAll(
                        "f.yaml:3: This resource is a KafkaUser",
                        "users, acls and quotas",
                        "f.yaml:4: Invalid value 'kafka.banzaicloud.io/v1alpha1'",
                        "f.yaml:6: This resource is a ConfigMap",
                        "Nothing was changed");
    }

    @Test
    void refusesTopicsOfTwoClusters() {
        String topic = TOPIC + "metadata: {name: a, labels: {strimzi.io/cluster: shop}}\n---\n";

        assertThatThrownBy(() -> parse(topic + topic.replace("shop", "test")))
                .hasMessageContaining("f.yaml:7: This topic is for the cluster 'test', but f.yaml:3 is for 'shop'");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            metadata: {name: a}/spec: {partition: 3}               | :4: Unknown field 'partition'. Did you mean partitions?
            metadata: {name: a}/spec: {replicas: 0}                | :4: Invalid value '0' for replicas
            metadata: {name: a}/config: {retention.ms: 1}          | :4: Unknown field 'config'
            metadata: {name: a}/spec: {config: {retention.m: 1}}   | :4: Unknown setting 'retention.m'
            metadata: {name: a, deletionTimestamp: now}            | :3: Kubernetes is deleting
            metadata: {generateName: a}                            | :3: The field 'name' is missing
            metadata: {name: a}/spec: {topicName: __consumer_offsets} | :4: __consumer_offsets is an internal topic
            """)
    void namesTheLineOfAFault(String lines, String message) {
        assertThatThrownBy(() -> parse(TOPIC + lines.replace('/', '\n'))).hasMessageContaining("f.yaml" + message);
    }

    @Test
    void refusesATopicThatStrimziDoesNotManage() {
        assertThatThrownBy(() -> parse(TOPIC + "metadata: {name: a, annotations: {strimzi.io/managed: 'false'}}"))
                .hasMessageContaining("may be outdated");
        assertThatThrownBy(() ->
                        parse(TOPIC + "metadata: {name: a, annotations: {strimzi.io/pause-reconciliation: 'true'}}"))
                .hasMessageContaining("may be outdated");
    }
}
