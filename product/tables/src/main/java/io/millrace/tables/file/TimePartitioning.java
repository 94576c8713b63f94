package io.millrace.tables.file;

import io.millrace.tables.column.RecordColumns;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.iceberg.PartitionField;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;

/** The ways to partition a table by the times of its records, in UTC. A partition has the number of its period since 1970. */
public enum TimePartitioning {
    HOUR(ChronoUnit.HOURS),
    DAY(ChronoUnit.DAYS),
    MONTH(ChronoUnit.MONTHS),
    NONE(ChronoUnit.FOREVER);

    private static final LocalDateTime EPOCH = LocalDate.EPOCH.atStartOfDay();

    private final ChronoUnit unit;

    TimePartitioning(ChronoUnit unit) {
        this.unit = unit;
    }

    /** Empty for a partitioning that another tool has chosen. */
    public static Optional<TimePartitioning> of(PartitionSpec spec) {
        if (spec.fields().isEmpty()) {
            return Optional.of(NONE);
        }
        PartitionField field = spec.fields().getFirst();
        boolean isByTime = spec.fields().size() == 1
                && RecordColumns.TIME.equals(spec.schema().findColumnName(field.sourceId()));
        return Stream.of(values())
                .filter(each ->
                        isByTime && each.label().equals(field.transform().toString()))
                .findFirst();
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    public PartitionSpec spec(Schema schema) {
        PartitionSpec.Builder spec = PartitionSpec.builderFor(schema);
        return switch (this) {
            case HOUR -> spec.hour(RecordColumns.TIME).build();
            case DAY -> spec.day(RecordColumns.TIME).build();
            case MONTH -> spec.month(RecordColumns.TIME).build();
            case NONE -> spec.build();
        };
    }

    /** Empty for a record without a time, and in a table without partitions. */
    public Optional<Integer> period(long timestampMs) {
        if (this == NONE || timestampMs < 0) {
            return Optional.empty();
        }
        long number = this == MONTH
                ? unit.between(EPOCH, LocalDateTime.ofEpochSecond(timestampMs / 1000, 0, ZoneOffset.UTC))
                : timestampMs / unit.getDuration().toMillis();
        return Optional.of(Math.toIntExact(number));
    }

    public long endMs(int period) {
        return EPOCH.plus(period + 1L, unit).toInstant(ZoneOffset.UTC).toEpochMilli();
    }
}
