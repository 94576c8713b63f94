package io.millrace.compat.oracle;

import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.REJECT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.Seed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * A seeded sequence in which three members fetch records, and accept, release or reject them, or let their locks expire. Records the
 * offsets and delivery counts of each fetch, and the result of each acknowledgement. No result depends on how long a step takes.
 */
final class ShareSequence {
    static final String SHORT_LOCK_MS = "1000";
    static final String LONG_LOCK_MS = "600000";

    private static final String LOCK_KEY = "share.record.lock.duration.ms";
    private static final int SEQUENCES = Integer.getInteger("compat.share.sequences", 4);
    private static final List<Integer> DELIVERY_LIMITS = List.of(5, 3, 8, 2);
    private static final int ROUNDS = 2;
    private static final int STEPS = 70;
    private static final int MEMBERS = 3;

    /** More than a sequence has. A limit that is not exact ends a redelivery sooner than in Apache Kafka. */
    private static final int ALL_RECORDS = 1_000;

    private final Exchange exchange;
    private final Random random;
    private final int deliveriesMax;
    private final String topic;
    private final List<ShareSessionClient> members = new ArrayList<>();
    /** Reads a second partition, whose redeliveries show that earlier locks have expired. */
    private final ShareSessionClient observer;

    private final List<Fetched> locked = new ArrayList<>();
    private final List<Fetched> past = new ArrayList<>();
    private int available;

    /** @param counts delivery counts by offset */
    private record Fetched(int member, SortedMap<Long, Integer> counts) {}

    static List<Scenario> all() {
        Random seeds = Seed.repeatable("ShareSequence");
        return IntStream.range(0, SEQUENCES)
                .mapToObj(index -> {
                    long seed = seeds.nextLong();
                    int limit = DELIVERY_LIMITS.get(index % DELIVERY_LIMITS.size());
                    return Scenario.of(
                                    ApiKeys.SHARE_FETCH,
                                    "sequence " + Long.toHexString(seed),
                                    e -> new ShareSequence(e, seed, limit).run())
                            .since(ApiKeys.SHARE_FETCH.latestVersion(false));
                })
                .toList();
    }

    private ShareSequence(Exchange exchange, long seed, int deliveriesMax) throws IOException {
        this.exchange = exchange;
        this.random = new Random(seed);
        this.deliveriesMax = deliveriesMax;
        topic = exchange.createTopic("t", 2, Map.of());
        for (int number = 0; number < MEMBERS; number++) {
            members.add(new ShareSessionClient(exchange, number, exchange.id(topic), 0));
        }
        observer = new ShareSessionClient(exchange, MEMBERS, exchange.id(topic), 1);
    }

    private void run() throws IOException {
        ShareGroupScenarios.configure(
                exchange,
                Map.of(LOCK_KEY, LONG_LOCK_MS, "share.delivery.count.limit", Integer.toString(deliveriesMax)));
        ShareGroupScenarios.member(exchange);
        // A partition gets its state only while that member is in the group.
        exchange.append(topic, 1, OracleBatches.plain(1));
        acceptAsObserver();
        for (int round = 0; round < ROUNDS; round++) {
            for (int step = 0; step < STEPS; step++) {
                step();
            }
            expireLocks();
        }
        while (available > 0 || !locked.isEmpty()) {
            if (available > 0) {
                locked.add(fetch());
            }
            acknowledge(List.of(ACCEPT));
        }
        fetch(); // has only new records
    }

    private void step() throws IOException {
        int choice = random.nextInt(20);
        if (choice == 0) {
            append();
        } else if (choice < 3 && !past.isEmpty()) {
            acknowledgeLate();
        } else if (locked.isEmpty() || (choice < 11 && available > 0)) {
            locked.add(fetch());
        } else {
            acknowledge(random.nextInt(4) > 0 ? List.of(RELEASE) : List.of(ACCEPT, REJECT, RELEASE, RELEASE));
        }
    }

    private void append() throws IOException {
        int count = 1 + random.nextInt(16);
        exchange.append(topic, 0, OracleBatches.plain(count));
        available += count;
        record("append " + count);
    }

    private Fetched fetch() throws IOException {
        if (available <= 0) {
            append();
        }
        int member = random.nextInt(MEMBERS);
        boolean isExact = random.nextInt(3) == 0;
        int recordsMax = isExact ? 1 + random.nextInt(8) : ALL_RECORDS;
        SortedMap<Long, Integer> counts = members.get(member).fetch(recordsMax, isExact);
        available -= counts.size();
        record("member %d fetches up to %d: %s".formatted(member, recordsMax, counts));
        past.add(new Fetched(member, new TreeMap<>(counts)));
        return new Fetched(member, counts);
    }

    /** Acknowledges all or some of the records of a fetch. */
    private void acknowledge(List<AcknowledgeType> choices) throws IOException {
        Fetched fetched = locked.get(random.nextInt(locked.size()));
        boolean isComplete = random.nextInt(5) > 0;
        SortedMap<Long, AcknowledgeType> types = new TreeMap<>();
        fetched.counts().forEach((offset, count) -> {
            if (isComplete || types.isEmpty() || random.nextBoolean()) {
                AcknowledgeType type = choices.get(random.nextInt(choices.size()));
                types.put(offset, type);
                available += type == RELEASE && count < deliveriesMax ? 1 : 0;
            }
        });
        send(fetched.member(), types);
        fetched.counts().keySet().removeAll(types.keySet());
        locked.removeIf(each -> each.counts().isEmpty());
    }

    /** Accepts a record that the member no longer has. */
    private void acknowledgeLate() throws IOException {
        Fetched fetched = past.get(past.size() - 1 - random.nextInt(Math.min(5, past.size())));
        long offset = fetched.counts().lastKey();
        if (locked.stream()
                .noneMatch(each ->
                        each.member() == fetched.member() && each.counts().containsKey(offset))) {
            send(fetched.member(), new TreeMap<>(Map.of(offset, ACCEPT)));
        }
    }

    private void send(int member, SortedMap<Long, AcknowledgeType> types) throws IOException {
        record("member %d sends %s: %s"
                .formatted(member, types, members.get(member).acknowledge(types)));
    }

    /** Lets the locks of one fetch expire, while all others stay, and fetches again. */
    private void expireLocks() throws IOException {
        ShareGroupScenarios.configure(exchange, Map.of(LOCK_KEY, SHORT_LOCK_MS));
        Fetched abandoned = fetch();
        exchange.append(topic, 1, OracleBatches.plain(1));
        observer.fetch(1, true);
        ShareGroupScenarios.configure(exchange, Map.of(LOCK_KEY, LONG_LOCK_MS));
        acceptAsObserver();
        abandoned.counts().values().forEach(count -> available += count < deliveriesMax ? 1 : 0);
        if (abandoned.counts().containsValue(deliveriesMax)) {
            // Apache Kafka moves the start offset some time later, and the result of a late acknowledgement depends on
            // it.
            past.clear();
        }
        record("these locks expire");
        locked.add(fetch());
    }

    private void acceptAsObserver() throws IOException {
        long offset = observer.fetch(1, true).firstKey();
        assertThat(observer.acknowledge(new TreeMap<>(Map.of(offset, ACCEPT)))).isEqualTo(Errors.NONE);
    }

    private void record(String step) {
        exchange.transcript().addObject().put("step", step);
    }
}
