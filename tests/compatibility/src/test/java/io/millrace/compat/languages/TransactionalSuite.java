package io.millrace.compat.languages;

import static io.millrace.compat.languages.Driver.op;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.compat.BrokerUnderTest;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** Adds a test for client libraries that support transactions. */
abstract class TransactionalSuite extends LanguageSuite {
    @Test
    void commitsRecordsAndOffsetsTogetherOrNeither() {
        var topic = java().createTopic("transaction", 1);
        var group = BrokerUnderTest.unique("transaction");
        runFirstTransactionInJava(topic, group);
        driver().run(
                        transaction("one", topic, group, 2, true),
                        transaction("two", topic, group, 4, false),
                        transaction("three", topic, group, 3, true),
                        transaction("four", topic, group, 5, false))
                .forEach(result ->
                        assertThat(result.has("error")).as(result.toString()).isFalse());
        assertThat(java().readCommitted(topic, 1))
                .extracting(ConsumerRecord::value)
                .containsExactly("zero", "one", "three");
        assertThat(java().readAll(topic, 1)).hasSize(5);
        var offsets = driver().runOne("committed", "group", group, "topic", topic, "partitions", 1)
                .path("offsets");
        assertThat(offsets.valueStream().map(JsonNode::asInt)).containsExactly(3);
    }

    /** Runs the first transaction in Java, because some libraries do not wait until new coordinators are ready. */
    private void runFirstTransactionInJava(String topic, String group) {
        try (var producer = java().producer(Map.of("transactional.id", topic));
                var consumer = java().consumer(Map.of("group.id", group))) {
            producer.initTransactions();
            producer.beginTransaction();
            var _ = producer.send(new ProducerRecord<>(topic, 0, "k", "zero"));
            var offsets = Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(1));
            producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata());
            producer.commitTransaction();
        }
    }

    /** All transactions use the same transactional id. */
    private static Driver.Operation transaction(String value, String topic, String group, int offset, boolean commit) {
        var values = List.of(value);
        return op(
                "transaction",
                "id",
                topic,
                "topic",
                topic,
                "values",
                values,
                "group",
                group,
                "offset",
                offset,
                "commit",
                commit);
    }
}
