package io.millrace.embedded.junit;

import java.lang.reflect.Parameter;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.junit.jupiter.api.extension.ParameterResolutionException;

/** Creates clients for the parameters of a test, with the version of kafka-clients that the test has. */
final class InjectedClients {
    private static final String SERIALIZATION = "org.apache.kafka.common.serialization.";
    private static final Map<Type, String> FORMATS = Map.of(String.class, "String", byte[].class, "ByteArray");
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private InjectedClients() {}

    static AutoCloseable create(Parameter parameter, String bootstrapServers) {
        Map<String, Object> config = new HashMap<>(Map.of("bootstrap.servers", bootstrapServers));
        if (parameter.getType() == Admin.class) {
            return Admin.create(config);
        }
        if (parameter.getType() == Producer.class) {
            config.put("key.serializer", format(parameter, 0) + "Serializer");
            config.put("value.serializer", format(parameter, 1) + "Serializer");
            return new KafkaProducer<>(config);
        }
        config.put("key.deserializer", format(parameter, 0) + "Deserializer");
        config.put("value.deserializer", format(parameter, 1) + "Deserializer");
        config.put("group.id", "test-" + UUID.randomUUID());
        config.put("auto.offset.reset", "earliest");
        config.put("fetch.max.wait.ms", 50); // closing a consumer waits for its last fetch
        return new KafkaConsumer<>(config);
    }

    /** Without a timeout, a producer would wait for minutes if the test has stopped the broker. */
    static void close(AutoCloseable client) throws Exception {
        if (client instanceof Producer<?, ?> producer) {
            producer.close(CLOSE_TIMEOUT);
        } else {
            client.close();
        }
    }

    private static String format(Parameter parameter, int typeArgument) {
        String format = parameter.getParameterizedType() instanceof ParameterizedType type
                ? FORMATS.get(type.getActualTypeArguments()[typeArgument])
                : null;
        if (format == null) {
            throw new ParameterResolutionException(
                    "Cannot inject " + parameter
                            + ": keys and values must be String or byte[]. For other types, create the client with Millrace.bootstrapServers()");
        }
        return SERIALIZATION + format;
    }
}
