package io.millrace.compat.conversation;

import java.util.List;
import org.apache.kafka.common.record.internal.CompressionType;

/**
 * The configuration of a producer.
 *
 * @param version of its Produce requests, which stands for the age of the client
 * @param lingerRecords how many records a partition gets within {@code linger.ms}
 */
record ProducerSettings(
        short version,
        Delivery delivery,
        int batchSize,
        int lingerRecords,
        CompressionType compression,
        int maxInFlight,
        int maxRequestSize) {
    private static final int FIRST_VERSION_WITH_ZSTD = 7;

    enum Delivery {
        ACKS_0(0),
        ACKS_1(1),
        ACKS_ALL(-1),
        IDEMPOTENT(-1),
        TRANSACTIONAL(-1);

        final short acks;

        Delivery(int acks) {
            this.acks = (short) acks;
        }

        boolean hasSequences() {
            return this == IDEMPOTENT || this == TRANSACTIONAL;
        }
    }

    /** Half of them are defaults and common tuning advice. The others combine any values. */
    static ProducerSettings draw(Draw draw) {
        short version = (short) draw.oneOf(3, 5, 7, 7, 8, 9, 10, 11, 12, 13, 13, 13);
        var codec = draw.oneOf(List.of(CompressionType.values()));
        if (codec == CompressionType.ZSTD && version < FIRST_VERSION_WITH_ZSTD) {
            codec = CompressionType.LZ4;
        }
        var none = CompressionType.NONE;
        var java = new ProducerSettings(version, Delivery.IDEMPOTENT, 16_384, 100, none, 5, 1 << 20);
        var librdkafka = new ProducerSettings(version, Delivery.ACKS_ALL, 1_000_000, 10_000, none, 100, 1_000_000);
        var throughput = new ProducerSettings(version, Delivery.ACKS_1, 200_000, 10_000, codec, 5, 1 << 20);
        var latency = new ProducerSettings(version, Delivery.ACKS_1, 16_384, 1, none, 5, 1 << 20);
        var logShipper = new ProducerSettings(version, Delivery.ACKS_0, 16_384, 1, codec, 5, 1 << 20);
        var exactlyOnce = new ProducerSettings(version, Delivery.TRANSACTIONAL, 16_384, 1000, codec, 5, 1 << 20);
        var largeRecords = new ProducerSettings(version, Delivery.IDEMPOTENT, 1 << 20, 1000, codec, 1, 10 << 20);
        if (draw.percent(50)) {
            return draw.oneOf(List.of(java, librdkafka, throughput, latency, logShipper, exactlyOnce, largeRecords));
        }
        var delivery = draw.oneOf(List.of(Delivery.values()));
        return new ProducerSettings(
                version,
                delivery,
                draw.between(1024, 2 << 20),
                draw.between(1, 10_000),
                codec,
                delivery.hasSequences() ? draw.oneOf(1, 2, 5) : draw.oneOf(1, 5, 20, 100),
                draw.oneOf(1 << 20, 2 << 20, 10 << 20));
    }
}
