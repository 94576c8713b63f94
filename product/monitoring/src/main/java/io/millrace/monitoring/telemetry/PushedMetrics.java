package io.millrace.monitoring.telemetry;

import io.millrace.monitoring.telemetry.PushedSample.Kind;
import io.millrace.monitoring.telemetry.PushedSample.Series;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/**
 * The latest values that clients have pushed to this broker. They are removed when a client no longer pushes. Clients choose the names of
 * metrics, so their number and the memory for them are limited; what is beyond the limits is dropped and counted. Thread-safe.
 */
public final class PushedMetrics {
    static final int SERIES_PER_CLIENT_MAX = 2_000;
    /** For all clients together: about 20,000 series of a Java producer. */
    static final int CHARS_MAX = 4 << 20;

    private final Map<Uuid, Client> clients = new HashMap<>();
    private long chars;
    private long dropped;

    private record Client(Map<Series, Value> values, long chars, long expiresMs) {}

    private record Value(Kind kind, double number) {}

    /** All series of one metric. */
    public record Family(String name, boolean isCounter, List<Sample> samples) {}

    /** @param labels names and values in turn */
    public record Sample(List<String> labels, double value) {}

    /** Replaces the values of a client. Counters that it reports as increases are added up. */
    synchronized void put(Uuid client, List<PushedSample> samples, long expiresMs, long nowMs) {
        removeExpired(nowMs);
        Map<Series, Value> values = new LinkedHashMap<>();
        long clientChars = 0;
        Client before = clients.remove(client);
        if (before != null) {
            chars -= before.chars();
            for (Map.Entry<Series, Value> entry : before.values().entrySet()) {
                if (entry.getValue().kind() == Kind.INCREASE) {
                    values.put(entry.getKey(), entry.getValue());
                    clientChars += entry.getKey().chars();
                }
            }
        }
        for (PushedSample sample : samples) {
            Series series = sample.series();
            boolean isNew = !values.containsKey(series);
            if (isNew && (values.size() == SERIES_PER_CLIENT_MAX || chars + clientChars + series.chars() > CHARS_MAX)) {
                dropped++;
            } else {
                clientChars += isNew ? series.chars() : 0;
                values.merge(series, new Value(sample.kind(), sample.value()), PushedMetrics::next);
            }
        }
        chars += clientChars;
        clients.put(client, new Client(values, clientChars, expiresMs));
    }

    private static Value next(Value before, Value pushed) {
        return pushed.kind() == Kind.INCREASE ? new Value(Kind.INCREASE, before.number() + pushed.number()) : pushed;
    }

    private void removeExpired(long nowMs) {
        clients.values().removeIf(client -> {
            boolean isExpired = client.expiresMs() <= nowMs;
            chars -= isExpired ? client.chars() : 0;
            return isExpired;
        });
    }

    /** All current values, sorted by name. */
    public synchronized List<Family> families(long nowMs) {
        removeExpired(nowMs);
        Map<String, Family> families = new TreeMap<>();
        clients.values()
                .forEach(client -> client.values()
                        .forEach((series, value) -> families.merge(
                                        series.family(),
                                        new Family(series.family(), value.kind() != Kind.GAUGE, new ArrayList<>()),
                                        PushedMetrics::sameType)
                                .samples()
                                .add(new Sample(series.labels(), value.number()))));
        return List.copyOf(families.values());
    }

    /** Clients may disagree about the type of a metric. It is a counter only if it is one for all of them. */
    private static Family sameType(Family family, Family other) {
        return family.isCounter() == other.isCounter() ? family : new Family(family.name(), false, family.samples());
    }

    /** Number of clients that push metrics to this broker. */
    public synchronized int clientCount() {
        return clients.size();
    }

    /** Number of values dropped because of the limits. */
    public synchronized long droppedCount() {
        return dropped;
    }
}
