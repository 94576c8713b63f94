package io.millrace.benchmarks.compare;

import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * What the clients of one application do.
 *
 * @param recordsPerSecond of both producers together; {@link #UNLIMITED} for as many as the consumers keep up with
 * @param producer settings of the producers
 */
public record ApplicationLoad(
        String name, int partitions, Records records, int recordsPerSecond, int groups, Map<String, Object> producer) {
    static final int UNLIMITED = 0;

    /** @param perTransaction 0 without transactions */
    public record Records(int bytes, boolean keyed, int perTransaction) {}

    /** The loads at a fixed rate. Three brokers get less, because they share the machine. */
    static List<ApplicationLoad> atFixedRates(int brokers) {
        boolean one = brokers == 1;
        return List.of(
                services(brokers),
                new ApplicationLoad(
                        "Logs",
                        12,
                        new Records(400, false, 0),
                        one ? 60_000 : 20_000,
                        1,
                        Map.of("compression.type", "zstd", "linger.ms", 50, "batch.size", 256 << 10)),
                fanOut(brokers),
                new ApplicationLoad(
                        "Transactions", 12, new Records(500, true, one ? 50 : 20), one ? 2_000 : 200, 1, Map.of()));
    }

    static ApplicationLoad services(int brokers) {
        boolean one = brokers == 1;
        return new ApplicationLoad(
                "Services", one ? 100 : 30, new Records(1_000, true, 0), one ? 3_000 : 300, one ? 2 : 1, Map.of());
    }

    /** The records of {@link #services}, for one group. */
    static ApplicationLoad wide(int brokers, int partitions) {
        ApplicationLoad services = services(brokers);
        String name = String.format(Locale.ROOT, "%,d partitions", partitions);
        return new ApplicationLoad(name, partitions, services.records, services.recordsPerSecond, 1, Map.of());
    }

    static ApplicationLoad fanOut(int brokers) {
        return new ApplicationLoad(
                "Fan-out",
                12,
                new Records(10_000, false, 0),
                brokers == 1 ? 4_000 : 1_000,
                3,
                Map.of("linger.ms", 20, "batch.size", 512 << 10));
    }

    static ApplicationLoad smallRecords() {
        return new ApplicationLoad(
                "100-byte records", 12, new Records(100, false, 0), UNLIMITED, 1, Map.of("batch.size", 128 << 10));
    }

    boolean hasFixedRate() {
        return recordsPerSecond != UNLIMITED;
    }

    /** The amount of work for which counts are stated. */
    String unit() {
        return records.perTransaction > 0 ? "transaction" : "1,000 records";
    }

    double units(long recordCount) {
        return (double) recordCount / (records.perTransaction > 0 ? records.perTransaction : 1_000);
    }

    ApplicationLoad atPercentOfRate(int percent) {
        return new ApplicationLoad(
                name, partitions, records, Math.ceilDiv(recordsPerSecond * percent, 100), groups, producer);
    }
}
