package io.millrace.benchmarks.compare;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Measures how fast a cluster starts and copies a replica. The producer is Kafka's, with its default settings. */
final class Failover {
    private static final int COPIED_RECORD_BYTES = 500_000;

    private final int brokers = Integer.parseInt(Options.matching("brokers", "[34]", "3 or 4"));
    private final int megabytes = Options.number("megabytes");
    private final List<BrokerProgram> programs = BrokerProgram.selected();
    private final ResultTable results = BrokerProgram.table(programs);

    ResultTable run() throws Exception {
        for (int round = 0; round < Options.number("rounds"); round++) {
            for (BrokerProgram program : programs) {
                try (var cluster = new MeasuredCluster(program, Options.number("port"), brokers)) {
                    results.add("A new cluster starts, s", program.name(), cluster.start() / 1e3);
                    measure(cluster);
                }
            }
        }
        return results;
    }

    private void measure(MeasuredCluster cluster) throws Exception {
        Map<String, Object> config = Map.of("bootstrap.servers", cluster.bootstrapServers());
        try (var admin = Admin.create(config);
                var producer = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer())) {
            results.add("An empty replica is filled, MB/s", cluster.name(), copyMbPerSecond(cluster, admin, producer));
        }
    }

    /** Moves a partition from the first broker to the last. */
    private double copyMbPerSecond(MeasuredCluster cluster, Admin admin, Producer<byte[], byte[]> producer)
            throws Exception {
        var partition = new TopicPartition("copied", 0);
        admin.createTopics(List.of(new NewTopic(partition.topic(), Map.of(0, List.of(0)))))
                .all()
                .get();
        byte[] value = new byte[COPIED_RECORD_BYTES];
        new Random(1).nextBytes(value);
        for (long bytes = 0; bytes < megabytes * 1_000_000L; bytes += value.length) {
            producer.send(new ProducerRecord<>(partition.topic(), value)).get();
        }
        long start = System.nanoTime();
        var target = new NewPartitionReassignment(List.of(brokers - 1));
        admin.alterPartitionReassignments(Map.of(partition, Optional.of(target)))
                .all()
                .get();
        cluster.processes()
                .await(
                        "the copy",
                        () -> admin.listPartitionReassignments()
                                .reassignments()
                                .get()
                                .isEmpty());
        return megabytes * 1e9 / (System.nanoTime() - start);
    }
}
