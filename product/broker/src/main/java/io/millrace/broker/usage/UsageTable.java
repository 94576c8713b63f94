package io.millrace.broker.usage;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/**
 * The counters of a bounded number of clients. Clients and writers that find no room count as {@link #OTHER}, until idle
 * ones have been removed. Safe for any thread; one thread calls {@link #mark}.
 */
public final class UsageTable {
    public static final String OTHER = "(other)";
    static final int CLIENTS_MAX = 2_000;
    /** Pairs of client and topic. */
    static final int WRITERS_MAX = 10_000;

    private static final int NAME_CHARS_MAX = 200;
    private static final long WRITER_IDLE_MS_MIN = 60_000;

    private final Map<List<String>, ClientUsage> clients = new ConcurrentHashMap<>();
    private final ClientUsage others = new ClientUsage(this, OTHER, OTHER, OTHER);
    private final AtomicInteger writers = new AtomicInteger();
    private final AtomicInteger generation = new AtomicInteger();

    /** Returns the counters of a client. They stay valid until {@link #generation} changes. */
    public ClientUsage of(String principal, String clientId, String address) {
        List<String> key = List.of(shortened(principal), shortened(clientId), address);
        return clients.size() >= CLIENTS_MAX
                ? clients.getOrDefault(key, others)
                : clients.computeIfAbsent(key, _ -> new ClientUsage(this, key.get(0), key.get(1), address));
    }

    private static String shortened(String name) {
        return name.length() <= NAME_CHARS_MAX ? name : name.substring(0, NAME_CHARS_MAX);
    }

    public int generation() {
        return generation.get();
    }

    ClientUsage others() {
        return others;
    }

    boolean admitWriter() {
        return writers.get() < WRITERS_MAX && writers.incrementAndGet() <= WRITERS_MAX;
    }

    public Stream<ClientUsage> all() {
        return Stream.concat(clients.values().stream(), Stream.of(others));
    }

    /** Marks all counters, and frees up to a quarter of the table by removing what has been idle longest. */
    public void mark(Predicate<Uuid> topicExists, long nowMs) {
        all().forEach(ClientUsage::mark);
        clients.entrySet().stream()
                .filter(client -> client.getValue().idleMarks() > 0)
                .sorted(Comparator.comparingInt(client -> -client.getValue().idleMarks()))
                .limit(excess(clients.size(), CLIENTS_MAX))
                .forEach(client -> {
                    clients.remove(client.getKey());
                    generation.incrementAndGet();
                });

        long[] lastWritesMs =
                namedWrites().mapToLong(TopicWrites::lastMs).sorted().toArray();
        int excess = excess(lastWritesMs.length, WRITERS_MAX);
        long forgetUntilMs =
                excess == 0 ? Long.MIN_VALUE : Math.min(lastWritesMs[excess - 1], nowMs - WRITER_IDLE_MS_MIN);
        all().forEach(client ->
                client.forgetWrites((topic, writes) -> writes.lastMs() <= forgetUntilMs || !topicExists.test(topic)));
        writers.set((int) namedWrites().count());
    }

    private Stream<TopicWrites> namedWrites() {
        return clients.values().stream().flatMap(client -> client.writes().values().stream());
    }

    private static int excess(int size, int max) {
        return Math.max(0, size - max * 3 / 4);
    }
}
