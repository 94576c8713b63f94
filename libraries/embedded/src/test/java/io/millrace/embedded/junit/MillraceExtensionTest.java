package io.millrace.embedded.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.embedded.Millrace;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

@MillraceTest(topics = "orders", partitions = 2, config = "num.partitions=5")
class MillraceExtensionTest {
    private final Millrace broker;

    MillraceExtensionTest(Millrace broker) {
        this.broker = broker;
    }

    @RepeatedTest(2)
    void eachTestBeginsWithEmptyTopicsAndNoGroups(
            Admin admin, Producer<String, String> producer, Consumer<byte[], String> consumer) throws Exception {
        assertThat(admin.listTopics().names().get()).containsExactly("orders");
        assertThat(admin.listGroups().all().get()).isEmpty();

        assertThat(producer.send(new ProducerRecord<>("orders", "key", "value"))
                        .get()
                        .offset())
                .isZero();
        broker.createTopic("other", 1);
        consumer.subscribe(List.of("orders"));

        assertThat(consumer.poll(Duration.ofMinutes(1)))
                .extracting(record -> record.value())
                .containsExactly("value");
    }

    @Test
    void appliesPartitionsAndConfig(Producer<String, String> producer) {
        assertThat(producer.partitionsFor("orders")).hasSize(2);
        assertThat(producer.partitionsFor("created-on-first-use")).hasSize(5);
    }

    @Nested
    class WithoutAnnotation {
        @Test
        void sharesTheBrokerOfTheEnclosingClass(Millrace inner) {
            assertThat(inner).isSameAs(broker);
        }
    }

    @Nested
    @MillraceTest
    class WithAnnotation {
        @Test
        void hasItsOwnBroker(Millrace inner) {
            assertThat(inner.bootstrapServers()).isNotEqualTo(broker.bootstrapServers());
        }
    }
}
