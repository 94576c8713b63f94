package io.millrace.compat.tools;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.compat.BrokerUnderTest;
import io.millrace.compat.Checkout;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.JavaClients;
import io.millrace.compat.KafkaTool;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Lists, describes and aborts transactions with Apache Kafka's tool and with {@code millrace transaction}. */
final class TransactionToolsIT {
    @RegisterExtension
    static final BrokerUnderTest BROKER = BrokerUnderTest.shared();

    private final JavaClients clients = new JavaClients(BROKER.bootstrap());
    private final String id = BrokerUnderTest.unique("tool");
    private final String topic = clients.createTopic("tool-transactions", 1);

    private KafkaProducer<String, String> openTransaction() throws Exception {
        var producer = clients.producer(Map.of("transactional.id", id, "transaction.timeout.ms", 900_000));
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(topic, 0, "k", "v")).get(30, SECONDS);
        return producer;
    }

    private static ForkedCommand.Result kafka(String... command) {
        var all = new ArrayList<>(List.of("--bootstrap-server", BROKER.bootstrap()));

        all.addAll(List.of(command));
        return KafkaTool.command("org.apache.kafka.tools.TransactionsCommand", all)
                .run()
                .assertSucceeded();
    }

    private static String millrace(String... command) {
        var all = new ArrayList<>(List.of(Checkout.root().resolve("millrace").toString(), "transaction"));
        all.addAll(List.of(command));
        all.addAll(List.of("--bootstrap", BROKER.bootstrap()));
        return ForkedCommand.of(all).run().assertSucceeded().out();
    }

    @Test
    void kafkaToolDescribesAndAbortsTransaction() throws Exception {
        try (var producer = openTransaction()) {
            assertThat(kafka("list").out()).containsPattern(id + "\\s+0\\s+\\d+\\s+Ongoing");
            assertThat(kafka("describe", "--transactional-id", id).out())
                    .containsPattern("Ongoing")
                    .contains(topic + "-0");
            assertThat(kafka("describe-producers", "--topic", topic, "--partition", "0")
                            .out())
                    .contains("CurrentTransactionStartOffset");
            kafka("forceTerminateTransaction", "--transactionalId", id);

            assertThatThrownBy(producer::commitTransaction).isInstanceOf(KafkaException.class);
        }
    }

    @Test
    void millraceDescribesAndAbortsTransaction() throws Exception {
        try (var producer = openTransaction()) {
            assertThat(millrace("list")).containsPattern(id + "\\s+Ongoing");
            assertThat(millrace("list", "--open-for", "600")).doesNotContain(id);
            assertThat(millrace("list", "--hung")).contains("There are no hanging transactions.");
            assertThat(millrace("describe", id, "--json"))
                    .contains("\"state\":\"Ongoing\"")
                    .contains("{\"topic\":\"" + topic + "\",\"partition\":0}");
            assertThat(millrace("abort", id)).isEqualTo("Aborted the transaction of " + id + ".\n");

            assertThatThrownBy(producer::commitTransaction).isInstanceOf(KafkaException.class);
        }
    }
}
