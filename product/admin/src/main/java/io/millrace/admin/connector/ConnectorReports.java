package io.millrace.admin.connector;

import io.millrace.api.connector.ConnectorList;
import io.millrace.api.connector.ConnectorReport;
import io.millrace.api.connector.ConnectorVerdict;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.TopicImage;
import io.millrace.protocol.BrokerRequests;
import io.millrace.protocol.ConnectTopics;
import io.millrace.system.Amounts;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.BrokerNotAvailableException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Follows the reports of workers on demand, and judges their connectors. The methods block. Safe for any thread. */
public final class ConnectorReports {
    /** With the size of a record, this bounds the memory. */
    private static final int GROUPS_MAX = 32;

    private static final int REPORT_BYTES_MAX = 1 << 20;

    /** @param latest the last record of each group of workers, still compressed */
    private record Position(Uuid topicId, long offset, Map<String, ConnectLog.Entry> latest) {}

    private final ConnectLog log;

    /** Threads read on from here without a lock, so that none waits for the leader longer than once. */
    private volatile Position position = new Position(Uuid.ZERO_UUID, 0, Map.of());

    public ConnectorReports(Supplier<ClusterImage> image, BrokerRequests brokers) {
        this.log = new ConnectLog(image, brokers, ConnectTopics.REPORTS);
    }

    /** Whether this broker leads the topic. Only that one exports the metrics. */
    public boolean isLedBy(int brokerId) {
        return log.leader().equals(OptionalInt.of(brokerId));
    }

    public ConnectorList list() {
        List<ConnectorList.Row> rows = new ArrayList<>();
        List<String> active = new ArrayList<>();
        latest().forEach((workers, entry) -> {
            long ageMs = ageMs(entry);
            if (ageMs <= ConnectorVerdict.REPORT_AGE_MS_MAX) {
                active.add(workers);
            }
            decode(entry)
                    .connectors()
                    .forEach(connector ->
                            rows.add(ConnectorList.Row.of(workers, connector, ConnectorVerdict.of(connector, ageMs))));
        });
        return new ConnectorList(rows, active);
    }

    /** The id of the worker that leads a group; empty if the group has not reported lately. */
    Optional<String> leader(String workers) {
        return Optional.ofNullable(latest().get(workers))
                .filter(entry -> ageMs(entry) <= ConnectorVerdict.REPORT_AGE_MS_MAX)
                .map(entry -> decode(entry).worker());
    }

    /** The topic has the time of a broker, so the clocks of workers do not matter. */
    private static long ageMs(ConnectLog.Entry entry) {
        return Math.max(0, System.currentTimeMillis() - entry.timestampMs());
    }

    private static ConnectorReport decode(ConnectLog.Entry entry) {
        try {
            return ConnectorReport.decode(Utils.toArray(Objects.requireNonNull(entry.value())));
        } catch (IllegalArgumentException e) {
            throw invalid(entry.key(), e.getMessage());
        }
    }

    private static InvalidRequestException invalid(String workers, @Nullable String reason) {
        return new InvalidRequestException("Cannot read the report of the workers " + workers + ": " + reason
                + ". Stop all workers, and delete the topic " + ConnectTopics.REPORTS.topic()
                + ", which they create again");
    }

    private Map<String, ConnectLog.Entry> latest() {
        Optional<TopicImage> topic = log.topic();
        if (topic.isEmpty()) {
            return Map.of();
        }
        Uuid id = topic.get().id();
        Position known = position;
        return (known.topicId().equals(id) ? readOn(known) : Optional.<Position>empty())
                .or(() -> readOn(new Position(id, log.startOffset(), Map.of())))
                .orElseThrow(() -> new BrokerNotAvailableException(
                        "The topic " + ConnectTopics.REPORTS.topic() + " is being truncated. Try again"))
                .latest();
    }

    /** Empty if the position is out of range. */
    private Optional<Position> readOn(Position start) {
        Position at = start;
        for (boolean isAtEnd = false; !isAtEnd; ) {
            Optional<ConnectLog.Page> page = log.read(at.offset(), 0);
            if (page.isEmpty()) {
                return Optional.empty();
            }
            Map<String, ConnectLog.Entry> latest = new TreeMap<>(at.latest());
            page.get().entries().forEach(entry -> apply(entry, latest));
            at = new Position(at.topicId(), page.get().nextOffset(), latest);
            position = at;
            isAtEnd = page.get().isAtEnd();
        }
        return Optional.of(at);
    }

    private static void apply(ConnectLog.Entry entry, Map<String, ConnectLog.Entry> latest) {
        ByteBuffer value = entry.value();
        if (value == null) {
            latest.remove(entry.key());
        } else if (value.remaining() > REPORT_BYTES_MAX) {
            throw invalid(entry.key(), "It has more than " + Amounts.bytes(REPORT_BYTES_MAX));
        } else if (latest.size() < GROUPS_MAX || latest.containsKey(entry.key())) {
            latest.put(entry.key(), entry);
        } else {
            throw invalid(entry.key(), "There are more than " + GROUPS_MAX + " groups of workers");
        }
    }
}
