package io.millrace.remote.restore;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand.InheritRemoteLogs;
import io.millrace.metadata.MetadataCommand.InheritedLog;
import io.millrace.metadata.MetadataCommand.RecordOrigin;
import io.millrace.metadata.access.AccessImage;
import io.millrace.metadata.access.UserGroups;
import io.millrace.metadata.codec.CommandCodec;
import io.millrace.metadata.codec.ImageCodec;
import io.millrace.metadata.command.UserGroupCommands;
import io.millrace.metadata.legacy.LegacyLevel;
import io.millrace.metadata.state.CopyKind;
import io.millrace.remote.catalogue.CatalogueInput;
import io.millrace.remote.catalogue.CatalogueOutput;
import io.millrace.remote.log.ObjectFormat;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;
import org.pcollections.HashTreePMap;

/**
 * Version 1 of the objects of a restore point. Big-endian. Lists, strings (UTF-8) and blobs begin with their length as an int. An
 * optional field is a list of at most one.
 *
 * <pre>
 * pack       = magic int32, version int32, and then chunks of record batches, or pages. Their checksums are in their ranges
 *
 * The root object is an {@link ObjectFormat}:
 * root       = cluster id, number, time, next producer id, [origin], topics, complete, [omission],
 *              metadata range, partitions [range], groups [range]
 * range      = key, position, size, CRC-32C
 *
 * The ranges of the root are pages, each compressed with zlib:
 * metadata   = topics [name, id, partitions], defaults [key, value], secret keys [key], users [name, [mechanism, iterations]],
 *              an image with only configuration, state, ACLs, quotas and the groups of users, at the lowest feature level that has them
 * partitions = keys [key], [partition, start, end, leader epoch, [pointer], [start, end, index of key, position, size, CRC-32C], [omission]]
 * groups     = [id, share, [partition, offset, metadata]]
 * partition  = topic id, topic, index
 * </pre>
 *
 * Origin, pointer and image are blobs in the formats of the metadata log. The same contents always have the same bytes.
 */
public final class PointFormatV1 {
    /** "MLRR" */
    static final ObjectFormat ROOT = new ObjectFormat(0x4d4c5252, (short) 1);

    /** "MLRP" */
    static final int PACK_MAGIC = 0x4d4c5250;

    static final int VERSION = 1;
    static final int PACK_HEADER_BYTES = 8;

    static final Comparator<TopicIdPartition> BY_NAME =
            Comparator.comparing(TopicIdPartition::topic).thenComparingInt(TopicIdPartition::partition);

    private PointFormatV1() {}

    /** The contents of a root object. */
    record Root(PointSummary summary, ObjectRange metadata, List<ObjectRange> partitions, List<ObjectRange> groups) {}

    static byte[] encode(Root root) {
        PointSummary summary = root.summary();
        CatalogueOutput out = new CatalogueOutput()
                .uuid(summary.clusterId())
                .int64(summary.number())
                .int64(summary.timeMs())
                .int64(summary.nextProducerId());
        out.list(summary.origin().stream().toList(), origin -> out.blob(CommandCodec.encode(new RecordOrigin(origin))));
        out.int32(summary.topics()).bool(summary.complete()).list(summary.omissions(), out::string);
        write(out, root.metadata());
        out.list(root.partitions(), page -> write(out, page));
        out.list(root.groups(), page -> write(out, page));
        return Utils.toArray(out.bytes());
    }

    static Root root(CatalogueInput in) {
        PointSummary summary = new PointSummary(
                in.uuid(),
                in.int64(),
                in.int64(),
                in.int64(),
                in.list(() -> ((RecordOrigin) CommandCodec.decode(in.blob())).origin()).stream()
                        .findFirst(),
                in.int32(),
                in.bool(),
                in.list(in::string));
        return new Root(
                summary,
                range(in, in.string()),
                in.list(() -> range(in, in.string())),
                in.list(() -> range(in, in.string())));
    }

    static void write(CatalogueOutput out, ObjectRange range) {
        writePlace(out.string(range.key()), range);
    }

    private static void writePlace(CatalogueOutput out, ObjectRange range) {
        out.int64(range.position()).int32(range.size()).int32(range.crc());
    }

    static ObjectRange range(CatalogueInput in, String key) {
        return new ObjectRange(key, in.int64(), in.int32(), in.int32());
    }

    static void writeMetadata(CatalogueOutput out, SavedMetadata metadata) {
        out.list(
                metadata.topics(),
                topic -> out.string(topic.name()).uuid(topic.id()).int32(topic.partitions()));
        out.strings(new TreeMap<>(metadata.topicDefaults())).list(metadata.secretKeys(), out::string);
        out.map(
                new TreeMap<>(metadata.users()),
                out::string,
                user -> out.map(new TreeMap<>(user), out::int32, out::int32));
        boolean hasGroups = metadata.groups().areUsed(metadata.acls());
        var access = new AccessImage(
                true,
                metadata.acls(),
                metadata.quotas(),
                HashTreePMap.empty(),
                hasGroups ? metadata.groups() : UserGroups.EMPTY);
        int level = hasGroups ? LegacyLevel.IDENTITIES : 0;
        if (!metadata.state().isEmpty()) {
            level = FeatureLevel.TYPED_STATE;
        }
        out.blob(
                ImageCodec.encode(ClusterImage.of(0, Uuid.ZERO_UUID, level, List.of(), List.of(), metadata.configs(), 0)
                        .withConfigs(metadata.configs(), metadata.state())
                        .withAccess(access, HashTreePMap.empty())));
    }

    static SavedMetadata metadata(CatalogueInput in) {
        var topics = in.list(() -> new SavedMetadata.SavedTopic(in.string(), in.uuid(), in.int32()));
        var defaults = in.strings();
        var secretKeys = in.list(in::string);
        var users = in.map(in::string, () -> in.map(in::int32, in::int32));
        ClusterImage image = ImageCodec.decode(in.blob());
        return new SavedMetadata(
                topics,
                defaults,
                image.configs(),
                secretKeys,
                image.access().acls(),
                image.access().quotas(),
                users,
                UserGroupCommands.in(image),
                image.state().copiedTo(CopyKind.RESTORE_POINT));
    }

    public static void writePartitions(CatalogueOutput out, List<SavedPartition> partitions) {
        Map<String, Integer> keys = new LinkedHashMap<>();
        partitions.forEach(partition -> partition
                .chunks()
                .forEach(chunk -> keys.putIfAbsent(chunk.bytes().key(), keys.size())));
        out.list(keys.keySet(), out::string);
        out.list(partitions, partition -> {
            TopicIdPartition id = partition.id();
            out.partitionId(id)
                    .int64(partition.startOffset())
                    .int64(partition.endOffset())
                    .int32(partition.lastLeaderEpoch());
            out.list(
                    partition.remote().stream().toList(),
                    log -> out.blob(CommandCodec.encode(
                            new InheritRemoteLogs(List.of(new InheritedLog(id.topicId(), id.partition(), log))))));
            out.list(
                    partition.chunks(),
                    chunk -> writePlace(
                            out.int64(chunk.startOffset())
                                    .int64(chunk.endOffset())
                                    .int32(keys.getOrDefault(chunk.bytes().key(), -1)),
                            chunk.bytes()));
            out.list(partition.omission().stream().toList(), out::string);
        });
    }

    public static List<SavedPartition> partitions(CatalogueInput in) {
        List<String> keys = in.list(in::string);
        return in.list(() -> new SavedPartition(
                in.partitionId(),
                in.int64(),
                in.int64(),
                in.int32(),
                in
                        .list(() -> ((InheritRemoteLogs) CommandCodec.decode(in.blob()))
                                .logs()
                                .getFirst()
                                .log())
                        .stream()
                        .findFirst(),
                in.list(() -> new TailChunk(in.int64(), in.int64(), range(in, keys.get(in.int32())))),
                in.list(in::string).stream().findFirst()));
    }

    public static void writeGroups(CatalogueOutput out, List<SavedGroup> groups) {
        out.list(groups, group -> {
            Map<TopicIdPartition, SavedGroup.Position> sorted = new TreeMap<>(BY_NAME);
            sorted.putAll(group.offsets());
            out.string(group.id())
                    .bool(group.share())
                    .map(
                            sorted,
                            out::partitionId,
                            position -> out.int64(position.offset()).string(position.metadata()));
        });
    }

    public static List<SavedGroup> groups(CatalogueInput in) {
        return in.list(() -> new SavedGroup(
                in.string(),
                in.bool(),
                in.map(in::partitionId, () -> new SavedGroup.Position(in.int64(), in.string()))));
    }
}
