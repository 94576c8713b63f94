package io.millrace.broker.api.cluster;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand.ChangeState;
import io.millrace.metadata.StateParts;
import java.util.List;
import java.util.Optional;

/**
 * A feature of Apache Kafka 4.4, whose level tools and clients look for (KIP-584, 1022). No metadata command depends on a level.
 *
 * @param oldest lowest level. At 0 the feature is off, and not reported to clients
 * @param latest highest level
 * @param served level of clusters in which nobody has changed it, and the highest one that can be set
 * @param canDowngrade whether operators may lower the level
 */
record KafkaFeature(String name, short oldest, short latest, short served, boolean canDowngrade) {
    /** The protocol of consumer groups (KIP-848). */
    static final KafkaFeature GROUP = optional("group.version", 1, 1);
    /** Share groups (KIP-932), with lag and dead-letter topics. */
    static final KafkaFeature SHARE = optional("share.version", 2, 2);
    /** Streams groups (KIP-1071). */
    static final KafkaFeature STREAMS = optional("streams.version", 1, 1);

    /**
     * {@code metadata.version} and {@code kraft.version} tell tools which requests a cluster answers. Millrace's own metadata do not depend
     * on them, and always have eligible leader replicas.
     */
    static final List<KafkaFeature> ALL = List.of(
            new KafkaFeature("metadata.version", (short) 7, (short) 33, (short) 33, false),
            new KafkaFeature("kraft.version", (short) 0, (short) 1, (short) 1, false),
            optional("transaction.version", 2, 2),
            GROUP,
            optional("eligible.leader.replicas.version", 1, 1),
            SHARE,
            STREAMS);

    private static KafkaFeature optional(String name, int latest, int served) {
        return new KafkaFeature(name, (short) 0, (short) latest, (short) served, true);
    }

    static Optional<KafkaFeature> byName(String name) {
        return ALL.stream().filter(feature -> feature.name.equals(name)).findFirst();
    }

    short level(ClusterImage image) {
        return image.state()
                .get(StateParts.KAFKA_FEATURES, name)
                .map(Integer::shortValue)
                .orElse(served);
    }

    /** Whether an operator has turned the feature off. */
    boolean isTurnedOff(ClusterImage image) {
        return level(image) == 0;
    }

    ChangeState changeCommand(short level) {
        return new ChangeState(StateParts.KAFKA_FEATURES.set(name, (int) level));
    }
}
