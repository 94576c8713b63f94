package io.millrace.coordinator.group.record;

import io.millrace.coordinator.record.RecordFieldReader;
import io.millrace.coordinator.record.RecordFieldWriter;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The topology of a Kafka Streams application: its subtopologies, and the topics that connect them. All lists are
 * sorted, so that equal topologies of different clients are equal here. Kafka's StreamsGroupTopologyValue.
 *
 * <pre>
 *   int32   epoch
 *   array   subtopologies                 all arrays and strings are compact
 *     string  subtopology ID
 *     array   source topics
 *     array   regular expressions         always empty, as Kafka 4.4 refuses them
 *     array   changelog topics            name, partitions (int32), replication factor (int16), configurations
 *     array   repartition sink topics
 *     array   repartition source topics   like changelog topics
 *     array   copartition groups          indexes (int16) of source topics, regular expressions, repartition topics
 * </pre>
 */
public record StreamsTopology(int epoch, List<Subtopology> subtopologies) {
    public StreamsTopology {
        subtopologies = subtopologies.stream()
                .sorted(Comparator.comparing(Subtopology::id))
                .toList();
    }

    /**
     * A part of the topology that exchanges records with other parts only through topics.
     *
     * @param repartitionSinks topics that the subtopology writes for others
     * @param repartitionSources topics that others write for this subtopology
     * @param changelogs topics with the changes of its state stores
     * @param copartitioned groups of source topics that must have the same number of partitions
     */
    public record Subtopology(
            String id,
            List<String> sourceTopics,
            List<String> repartitionSinks,
            List<InternalTopic> repartitionSources,
            List<InternalTopic> changelogs,
            Set<Set<String>> copartitioned) {
        public Subtopology {
            sourceTopics = List.copyOf(new TreeSet<>(sourceTopics));
            repartitionSinks = List.copyOf(new TreeSet<>(repartitionSinks));
            repartitionSources = sorted(repartitionSources);
            changelogs = sorted(changelogs);
            copartitioned = copartitioned.stream().map(Set::copyOf).collect(Collectors.toUnmodifiableSet());
        }

        private static List<InternalTopic> sorted(List<InternalTopic> topics) {
            return topics.stream()
                    .sorted(Comparator.comparing(InternalTopic::name))
                    .toList();
        }

        /** The topics whose records the subtopology processes. Each partition number of them is a task. */
        public Stream<String> inputs() {
            return Stream.concat(
                    sourceTopics.stream(), repartitionSources.stream().map(InternalTopic::name));
        }

        /** Whether tasks have state that moves with them. */
        public boolean isStateful() {
            return !changelogs.isEmpty();
        }

        private void write(RecordFieldWriter out) {
            out.string(id, true);
            out.strings(sourceTopics);
            out.strings(List.of());
            writeTopics(out, changelogs);
            out.strings(repartitionSinks);
            writeTopics(out, repartitionSources);
            out.arraySize(copartitioned.size(), true);
            copartitioned.stream()
                    .map(group -> List.copyOf(new TreeSet<>(group)))
                    .sorted(Comparator.comparing(List::toString))
                    .forEach(group -> writeCopartitioned(out, group));
            out.unsignedVarint(0);
        }

        private void writeCopartitioned(RecordFieldWriter out, Collection<String> group) {
            writeIndexes(out, sourceTopics, group);
            out.arraySize(0, true);
            writeIndexes(
                    out, repartitionSources.stream().map(InternalTopic::name).toList(), group);
            out.unsignedVarint(0);
        }

        private static void writeIndexes(RecordFieldWriter out, List<String> topics, Collection<String> group) {
            List<String> present = group.stream().filter(topics::contains).toList();
            out.list(present, name -> out.int16(topics.indexOf(name)));
        }

        private static Subtopology read(RecordFieldReader in) {
            String id = in.string(true);
            List<String> sourceTopics = in.strings();
            in.strings();
            List<InternalTopic> changelogs = readTopics(in);
            List<String> repartitionSinks = in.strings();
            List<InternalTopic> repartitionSources = readTopics(in);
            Set<Set<String>> copartitioned = new HashSet<>();
            for (int left = in.arraySize(true); left > 0; left--) {
                Set<String> group = new HashSet<>();
                readIndexes(in, sourceTopics, group);
                readIndexes(in, List.of(), group);
                readIndexes(
                        in, repartitionSources.stream().map(InternalTopic::name).toList(), group);
                in.skipTaggedFields();
                copartitioned.add(group);
            }
            in.skipTaggedFields();
            return new Subtopology(id, sourceTopics, repartitionSinks, repartitionSources, changelogs, copartitioned);
        }

        private static void readIndexes(RecordFieldReader in, List<String> topics, Set<String> group) {
            for (int left = in.arraySize(true); left > 0; left--) {
                int index = in.int16();
                if (index >= 0 && index < topics.size()) {
                    group.add(topics.get(index));
                }
            }
        }
    }

    /**
     * A topic that the coordinator creates for the application.
     *
     * @param partitions 0 if the topology does not say
     * @param replicationFactor 0 for the default
     */
    public record InternalTopic(String name, int partitions, short replicationFactor, Map<String, String> configs) {
        public InternalTopic {
            configs = Collections.unmodifiableMap(new TreeMap<>(configs));
        }
    }

    /** All topics of the application that must exist before it can start. */
    public Set<String> topics() {
        Set<String> topics = inputs();
        subtopologies.forEach(
                subtopology -> subtopology.changelogs().forEach(changelog -> topics.add(changelog.name())));
        return topics;
    }

    /** All topics whose records the application processes, in a new set. */
    public Set<String> inputs() {
        Set<String> topics = new TreeSet<>();
        subtopologies.forEach(subtopology -> subtopology.inputs().forEach(topics::add));
        return topics;
    }

    void write(RecordFieldWriter out) {
        out.int32(epoch).list(subtopologies, subtopology -> subtopology.write(out));
        out.unsignedVarint(0);
    }

    static StreamsTopology read(RecordFieldReader in) {
        int epoch = in.int32();
        List<Subtopology> subtopologies = in.list(() -> Subtopology.read(in));
        in.skipTaggedFields();
        return new StreamsTopology(epoch, subtopologies);
    }

    private static void writeTopics(RecordFieldWriter out, List<InternalTopic> topics) {
        out.arraySize(topics.size(), true);
        for (InternalTopic topic : topics) {
            out.string(topic.name(), true).int32(topic.partitions()).int16(topic.replicationFactor());
            writePairs(out, topic.configs());
            out.unsignedVarint(0);
        }
    }

    private static List<InternalTopic> readTopics(RecordFieldReader in) {
        return in.structs(() -> new InternalTopic(in.string(true), in.int32(), in.int16(), readPairs(in)));
    }

    static void writePairs(RecordFieldWriter out, Map<String, String> pairs) {
        out.arraySize(pairs.size(), true);
        pairs.forEach((key, value) -> out.string(key, true).string(value, true).unsignedVarint(0));
    }

    static Map<String, String> readPairs(RecordFieldReader in) {
        Map<String, String> pairs = new TreeMap<>();
        for (int left = Math.max(0, in.nullableArraySize(true)); left > 0; left--) {
            pairs.put(in.string(true), in.string(true));
            in.skipTaggedFields();
        }
        return pairs;
    }
}
