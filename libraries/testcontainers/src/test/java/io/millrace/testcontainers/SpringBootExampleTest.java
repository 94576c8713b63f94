package io.millrace.testcontainers;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.test.annotation.DirtiesContext;
import org.testcontainers.junit.jupiter.Container;
import org.testcontainers.junit.jupiter.Testcontainers;
import org.testcontainers.kafka.KafkaContainer;

/** An ordinary test of a Spring Boot application. Only the constructor of the container differs from a test with Apache Kafka. */
@Testcontainers
@SpringBootTest(properties = {"spring.kafka.consumer.auto-offset-reset=earliest", "logging.level.root=warn"})
@DirtiesContext
class SpringBootExampleTest {
    @Container
    @ServiceConnection
    static KafkaContainer kafka = new EmbeddedMillraceContainer().withEnv("KAFKA_NUM_PARTITIONS", "3");

    @Test
    void listenerReceivesWhatTheTemplateSends(
            @Autowired KafkaTemplate<String, String> template, @Autowired Billing billing) throws Exception {
        template.send("orders", "o-1").get();

        assertThat(billing.orders.poll(1, TimeUnit.MINUTES)).isEqualTo("o-1");
        assertThat(template.partitionsFor("orders"))
                .hasSize(3)
                .allMatch(partition -> partition.leader().port() == kafka.getFirstMappedPort());
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Billing {
        final BlockingQueue<String> orders = new LinkedBlockingQueue<>();

        @KafkaListener(topics = "orders", groupId = "billing")
        void onOrder(String order) {
            orders.add(order);
        }
    }
}
