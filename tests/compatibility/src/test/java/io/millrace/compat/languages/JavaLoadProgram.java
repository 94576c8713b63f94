package io.millrace.compat.languages;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * A {@link Load} with the Java client. It prints the same events as the drivers in other languages, and ends at the first error. It runs
 * with different versions of the client and therefore uses only classes and methods that exist since 2.1.
 */
public final class JavaLoadProgram {
    private JavaLoadProgram() {}

    /** @param args the file with the clients' properties, and the topic */
    public static void main(String[] args) throws IOException, ExecutionException, InterruptedException {
        Thread.setDefaultUncaughtExceptionHandler((_, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        var config = new Properties();
        try (var file = Files.newBufferedReader(Path.of(args[0]))) {
            config.load(file);
        }
        var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
        config.put("group.id", args[1]);
        config.put("auto.offset.reset", "earliest");
        config.put("enable.auto.commit", "false");
        var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        Thread.ofPlatform().start(() -> consume(consumer, args[1]));
        produce(producer, args[1]);
    }

    private static void produce(KafkaProducer<String, String> producer, String topic)
            throws ExecutionException, InterruptedException {
        for (int first = 0; ; first += Load.ROUND) {
            var values = new ArrayList<String>();
            var sends = new ArrayList<Future<RecordMetadata>>();
            for (int n = first; n < first + Load.ROUND; n++) {
                values.add(Integer.toString(n));
                sends.add(producer.send(new ProducerRecord<>(topic, n % Load.PARTITIONS, null, values.getLast())));
            }
            for (var send : sends) {
                send.get();
            }
            emit("acknowledged", values);
            Thread.sleep(500);
        }
    }

    private static void consume(KafkaConsumer<String, String> consumer, String topic) {
        consumer.subscribe(List.of(topic));
        while (true) {
            var values = new ArrayList<String>();
            consumer.poll(Duration.ofSeconds(1)).forEach(record -> values.add(record.value()));
            if (!values.isEmpty()) {
                emit("received", values);
                try {
                    consumer.commitSync();
                } catch (CommitFailedException | RebalanceInProgressException e) {
                    System.err.println("The member joins again and repeats the records: " + e);
                }
            }
        }
    }

    private static void emit(String event, Collection<String> values) {
        System.out.println("{\"" + event + "\":[\"" + String.join("\",\"", values) + "\"]}");
    }

    /** Supplies user and password to version 2.1, whose own handler calls a method that Java 24 has disabled. */
    public static final class Credentials implements AuthenticateCallbackHandler {
        private Map<String, ?> options = Map.of();

        @Override
        public void configure(Map<String, ?> config, String mechanism, List<AppConfigurationEntry> jaasEntries) {
            options = jaasEntries.getFirst().getOptions();
        }

        @Override
        public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
            for (var callback : callbacks) {
                switch (callback) {
                    case NameCallback name -> name.setName(String.valueOf(options.get("username")));
                    case PasswordCallback password ->
                        password.setPassword(
                                String.valueOf(options.get("password")).toCharArray());
                    default -> throw new UnsupportedCallbackException(callback);
                }
            }
        }

        @Override
        public void close() {}
    }
}
