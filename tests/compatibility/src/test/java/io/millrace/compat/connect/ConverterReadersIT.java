package io.millrace.compat.connect;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.BrokerUnderTest;
import io.millrace.compat.Checkout;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.FreePort;
import io.millrace.compat.JavaClients;
import io.millrace.compat.connect.ConverterProgram.Format;
import io.millrace.compat.languages.Node;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Reads the records of {@link ConverterProgram} with {@code consume --decode}, with SQL, and with Confluent's library for Node. */
final class ConverterReadersIT {
    private static final int REGISTRY_PORT = FreePort.next();
    private static final String REGISTRY = "http://127.0.0.1:" + REGISTRY_PORT;

    @RegisterExtension
    static final BrokerUnderTest BROKER =
            BrokerUnderTest.with(Map.of("schema.registry.listen", Integer.toString(REGISTRY_PORT)));

    private static List<String> converted = List.of();

    @BeforeAll
    static void writeRecords() throws ExecutionException, InterruptedException {
        var lib = Checkout.root().resolve("packages/distribution/target/millrace/lib");
        var classpath = lib + "/*:" + lib + "/connect/*:" + Checkout.testClasses();
        converted = ForkedCommand.of(Checkout.quickJava("-cp", classpath, ConverterProgram.class.getName(), REGISTRY))
                .run()
                .assertSucceeded()
                .lines();
        var bytes = new ByteArraySerializer();
        var producer = new KafkaProducer<>(Map.of("bootstrap.servers", BROKER.bootstrap()), bytes, bytes);
        try {
            for (String line : converted) {
                String[] words = line.split(" ", 3);
                producer.send(new ProducerRecord<>(
                                words[1], 0, null, Base64.getDecoder().decode(words[2])))
                        .get();
            }
        } finally {
            producer.close(JavaClients.LIMIT);
        }
    }

    @ParameterizedTest
    @EnumSource
    void consumeDecodesDecimalsDatesNullsAndAnAddedColumn(Format format) {
        var consumed = BROKER.broker().millrace("consume", format.topic(), "--decode", "--until-end");
        assertThat(consumed.assertSucceeded().out()).isEqualTo(format == Format.JSON ? """
                {"id":1,"price":-1234.56,"day":-1,"placed":1709209800123,"note":"Zoë","size":7}
                {"id":2,"price":null,"day":null,"placed":null,"note":null,"size":3}
                {"id":3,"price":0.10,"day":19782,"placed":-1,"note":"","size":0,"tax":0.07}
                """ : """
                {"id":1,"price":-1234.56,"day":"1969-12-31","placed":"2024-02-29T12:30:00.123Z","note":"Zoë","size":7}
                {"id":2,"price":null,"day":null,"placed":null,"note":null,"size":3}
                {"id":3,"price":0.10,"day":"2024-02-29","placed":"1969-12-31T23:59:59.999Z","note":"","size":0,"tax":0.07}
                """);
    }

    /** JSON Schema has dates and timestamps as integers. A product of doubles would not be exact. Avro's added column has a default. */
    @ParameterizedTest
    @EnumSource
    void sqlComputesWithDecimalsDatesNullsAndAnAddedColumn(Format format) {
        String times = format == Format.JSON
                ? "DATE '1970-01-02' + value.day::INT AS next, value.placed AS ms"
                : "value.day + 1 AS next, epoch_ms(value.placed) AS ms";
        String query = "SELECT value.id, (value.price * 3)::TEXT AS triple, " + times
                + ", value.note, value.size, value.tax::TEXT AS tax FROM " + format.topic() + " ORDER BY 1";
        var rows = BROKER.broker().millrace("sql", query, "--json");
        assertThat(rows.assertSucceeded().out()).isEqualTo("""
                {"id":1,"triple":"-3703.68","next":"1970-01-01","ms":1709209800123,"note":"Zoë","size":7,"tax":%1$s}
                {"id":2,"triple":null,"next":null,"ms":null,"note":null,"size":3,"tax":%1$s}
                {"id":3,"triple":"0.30","next":"2024-03-01","ms":-1,"note":"","size":0,"tax":"0.07"}
                """.formatted(format == Format.AVRO ? "\"0.19\"" : "null"));
    }

    /** The lines are those of Avro, JSON Schema and Protobuf. The library leaves out absent fields of Protobuf. */
    @Test
    void confluentsLibraryForNodeDecodesAllFormats() {
        Node.requirePackages(20, 0);
        var decoded = ForkedCommand.of("node", "registry-decoder.js", REGISTRY)
                .directory(Node.home())
                .input(String.join("\n", converted))
                .run();
        assertThat(decoded.assertSucceeded().out()).isEqualTo("""
                {"id":1,"price":-123456,"day":-1,"placed":1709209800123,"note":"Zoë","size":7}
                {"id":2,"price":null,"day":null,"placed":null,"note":null,"size":3}
                {"id":3,"price":10,"day":19782,"placed":-1,"note":"","size":0,"tax":7}
                {"id":1,"price":-1234.56,"day":-1,"placed":1709209800123,"note":"Zoë","size":7}
                {"id":2,"price":null,"day":null,"placed":null,"note":null,"size":3}
                {"id":3,"price":0.1,"day":19782,"placed":-1,"note":"","size":0,"tax":0.07}
                {"id":1,"size":7,"price":{"value":-123456,"precision":6,"scale":2},"day":{"year":1969,"month":12,"day":31},\
                "placed":{"seconds":1709209800,"nanos":123000000},"note":"Zoë"}
                {"id":2,"size":3}
                {"id":3,"size":0,"price":{"value":10,"precision":2,"scale":2},"day":{"year":2024,"month":2,"day":29},\
                "placed":{"seconds":-1,"nanos":999000000},"note":"","tax":{"value":7,"precision":1,"scale":2}}
                """);
    }
}
