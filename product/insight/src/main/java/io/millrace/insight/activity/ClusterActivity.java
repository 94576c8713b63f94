package io.millrace.insight.activity;

import io.millrace.api.report.ActivityQuery;
import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityRows.BrokerRow;
import io.millrace.api.report.ActivityRows.ChangeRow;
import io.millrace.api.report.ActivityRows.ClientRow;
import io.millrace.api.report.ActivityRows.DiskRow;
import io.millrace.api.report.ActivityRows.LagRow;
import io.millrace.api.report.ActivityRows.LoadRow;
import io.millrace.api.report.ActivityRows.TopicRow;
import io.millrace.api.report.ActivityRows.TrafficRow;
import io.millrace.api.report.ActivityRows.WriterRow;
import io.millrace.api.report.DamageRow;
import io.millrace.api.report.DeletedTopicRow;
import io.millrace.api.report.RackRow;
import io.millrace.api.report.StoreRow;
import io.millrace.api.report.TieredRow;
import io.millrace.api.report.UnknownLogRow;
import io.millrace.broker.operation.Operation;
import io.millrace.insight.lag.ConsumerLag;
import io.millrace.protocol.BrokerRequests;
import io.millrace.remote.verify.ObjectLoss;
import java.util.Comparator;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists the reports, and says how each adds up the rows of all brokers. */
public record ClusterActivity(BrokerActivity local, BrokerRequests requests, ConsumerLag consumerLag) {
    public List<Operation<?, ?>> reports() {
        return Stream.of(Subject.values()).<Operation<?, ?>>map(this::report).toList();
    }

    private ReportOperation<?> report(Subject subject) {
        return switch (subject) {
            case TOPICS ->
                ofAll(
                        subject,
                        TopicRow.class,
                        rows -> sum(rows, TopicRow::topic, TopicRow::plus).sorted(TopicRow.FASTEST_FIRST));
            case DELETED ->
                ofAll(
                        subject,
                        DeletedTopicRow.class,
                        rows -> sum(rows, DeletedTopicRow::topicId, DeletedTopicRow::plus)
                                .sorted(DeletedTopicRow.NEWEST_FIRST));
            case WRITERS -> ofAll(subject, WriterRow.class, ClusterActivity::writers);
            case CLIENTS -> ofAll(subject, ClientRow.class, ClusterActivity::clients);
            case CHANGES -> ofAll(subject, ChangeRow.class, ClusterActivity::changes);
            case LAG -> ofAll(subject, LagRow.class, rows -> LagRows.withLag(rows, consumerLag));
            case UNKNOWN -> ofAll(subject, UnknownLogRow.class, List::stream);
            case DISKS -> ofAll(subject, DiskRow.class, List::stream);
            case TRAFFIC -> ofAll(subject, TrafficRow.class, List::stream);
            case FILES -> ofAll(subject, LogFileRow.class, List::stream);
            case DAMAGE, SUSPECT -> ofAll(subject, DamageRow.class, List::stream);
            case RACKS ->
                ofAll(
                        subject,
                        RackRow.class,
                        rows -> sum(rows, RackRow::topic, RackRow::plus).sorted(RackRow.LARGEST_FIRST));
            case MEMORY -> ofAll(subject, MemoryRow.class, List::stream);
            case DEPENDENCIES -> ofAll(subject, DependencyRow.class, List::stream);
            case BROKERS -> ofAll(subject, BrokerRow.class, List::stream);
            case LOST_OBJECTS ->
                ofAll(subject, ObjectLoss.class, rows -> rows.stream().distinct());
            case BALANCE -> new ReportOperation<>(local, subject, LoadRow.class, _ -> true, this::plan);
            case REPAIR, PINS ->
                new ReportOperation<>(local, subject, Record.class, _ -> false, (rows, _) -> rows.stream());
            case TIERED ->
                new ReportOperation<>(
                        local, subject, TieredRow.class, _ -> asksAboutStore(""), (rows, _) -> tiered(rows));
            case STORE ->
                new ReportOperation<>(local, subject, StoreRow.class, this::asksAboutStore, (rows, _) -> rows.stream());
        };
    }

    private <R extends Record> ReportOperation<R> ofAll(
            Subject subject, Class<R> row, Function<List<R>, Stream<R>> combine) {
        return new ReportOperation<>(local, subject, row, _ -> true, (rows, _) -> combine.apply(rows));
    }

    private static Stream<WriterRow> writers(List<WriterRow> rows) {
        return sum(rows, row -> List.of(row.topic(), row.principal(), row.clientId(), row.address()), WriterRow::plus)
                .sorted(Comparator.comparingLong(WriterRow::lastWriteMs).reversed());
    }

    private static Stream<ClientRow> clients(List<ClientRow> rows) {
        return sum(rows, row -> List.of(row.principal(), row.clientId(), row.address()), ClientRow::plus)
                .sorted(Comparator.<ClientRow>comparingDouble(row -> row.bytesInPerSecond() + row.bytesOutPerSecond())
                        .thenComparingLong(row -> row.bytesIn() + row.bytesOut())
                        .reversed());
    }

    private static Stream<ChangeRow> changes(List<ChangeRow> rows) {
        return ObservedChanges.withoutRequested(rows)
                .sorted(Comparator.comparingLong(ChangeRow::timeMs).reversed());
    }

    private Stream<? extends Record> plan(List<LoadRow> load, String argument) {
        return BalanceRows.plan(local.image(), load, argument.equals(ActivityQuery.KEEP_PINNED));
    }

    /** All brokers report the partitions without a leader. */
    private static Stream<TieredRow> tiered(List<TieredRow> rows) {
        return sum(
                        rows,
                        row -> List.of(row.topic(), row.partition()),
                        (one, other) -> one.localBytes() < 0 ? other : one)
                .sorted(Comparator.comparing(TieredRow::topic).thenComparingInt(TieredRow::partition));
    }

    /** A broker without an object store asks the others only for a check. */
    private boolean asksAboutStore(String check) {
        return !check.isEmpty() || local.tiering().sources().isPresent();
    }

    private static <R> Stream<R> sum(List<R> rows, Function<R, Object> key, BinaryOperator<R> plus) {
        return rows.stream().collect(Collectors.toMap(key, row -> row, plus)).values().stream();
    }
}
