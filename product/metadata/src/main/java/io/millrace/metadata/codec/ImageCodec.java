package io.millrace.metadata.codec;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ClusterMember;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.access.AccessImage;
import io.millrace.metadata.legacy.HiddenKeyConversion;
import io.millrace.metadata.legacy.ImageFormatV1;
import io.millrace.metadata.legacy.ImageFormatV2;
import io.millrace.metadata.legacy.ImageFormatV3;
import io.millrace.metadata.legacy.ImageFormatV4;
import io.millrace.metadata.legacy.ImageFormatV5;
import io.millrace.metadata.legacy.ImageFormatV6;
import io.millrace.metadata.legacy.ImageFormatV7;
import io.millrace.metadata.legacy.ImageFormatV8;
import io.millrace.metadata.legacy.OldImageFormats;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.TreePVector;

/**
 * Encodes and decodes cluster images. Writes {@link ImageFormatV9}. Below its feature level it writes the oldest of versions 2 to 8 that
 * can hold the image, so that older brokers can read it. Reads all versions. Thread-safe.
 */
public final class ImageCodec {
    private static final Comparator<ConfigResource> BY_TYPE_AND_NAME =
            Comparator.comparing(ConfigResource::type).thenComparing(ConfigResource::name);

    private ImageCodec() {}

    public static byte[] encode(ClusterImage image) {
        return image.featureLevel() >= FeatureLevel.TYPED_STATE
                ? encode(image, ImageFormatV9.VERSION)
                : encode(HiddenKeyConversion.toHiddenKeys(image), OldImageFormats.oldestFor(image));
    }

    private static byte[] encode(ClusterImage image, int format) {
        MetadataWriter out = new MetadataWriter();
        Map<ConfigResource, PMap<String, String>> configs = new TreeMap<>(BY_TYPE_AND_NAME);
        configs.putAll(image.configs());
        out.int8(format)
                .int64(image.version())
                .uuid(image.clusterId())
                .int32(image.featureLevel())
                .int64(image.nextProducerId())
                .list(new TreeMap<>(image.brokers()).values(), broker -> BrokerFields.write(out, broker))
                .list(new TreeMap<>(image.topics()).values(), topic -> write(out, topic))
                .list(
                        configs.entrySet(),
                        entry -> ResourceFields.write(out, entry.getKey()).strings(entry.getValue()))
                .list(new TreeMap<>(image.members()).values(), member -> write(out, member));
        if (format >= ImageFormatV3.VERSION) {
            UserFields.writeUsers(out, image.users());
        }
        if (format >= ImageFormatV4.VERSION) {
            AccessFields.write(out, image.access());
            FeatureFields.write(out, image.features());
        }
        if (format >= ImageFormatV5.VERSION) {
            MoveFields.write(out, image.moves());
            DeletedTopicFields.write(out, image.deleted());
        }
        if (format >= ImageFormatV6.VERSION) {
            RemoteFields.write(out, image.remote());
        }
        if (format >= ImageFormatV7.VERSION) {
            out.list(image.deleted().discarded(), out::uuid);
            MoveFields.writeRequests(out, image.moves().requests());
        }
        if (format >= ImageFormatV8.VERSION) {
            UserFields.write(out, image.access().groups());
        }
        if (format >= ImageFormatV9.VERSION) {
            StateFields.write(out, image.state());
            StateFields.write(out, image.deleted());
        }
        return out.toBytes();
    }

    /** @throws MetadataFormatException if the bytes are damaged, or were written by a newer version */
    public static ClusterImage decode(ByteBuffer bytes) {
        MetadataReader in = new MetadataReader(bytes);
        int format = in.int8();
        if (format < ImageFormatV1.VERSION || format > ImageFormatV9.VERSION) {
            throw MetadataFormatException.newer("Format " + format + " of metadata images");
        }
        boolean isV1 = format == ImageFormatV1.VERSION;
        long version = in.int64();
        Uuid clusterId = in.uuid();
        int featureLevel = in.int32();
        long nextProducerId = in.int64();
        List<BrokerRegistration> brokers = isV1
                ? in.list(ImageFormatV1.MIN_BROKER_BYTES, () -> BrokerFields.readV1(in))
                : in.list(ImageFormatV2.MIN_BROKER_BYTES, () -> BrokerFields.read(in));
        List<TopicImage> topics = in.list(ImageFormatV1.MIN_TOPIC_BYTES, () -> topic(in, isV1));
        PMap<ConfigResource, PMap<String, String>> configs = in.map(
                ImageFormatV1.MIN_CONFIG_BYTES, () -> ResourceFields.read(in), () -> HashTreePMap.from(in.strings()));
        List<ClusterMember> members = isV1 ? List.of() : in.list(ImageFormatV2.MIN_MEMBER_BYTES, () -> member(in));
        ClusterImage image = ClusterImage.of(version, clusterId, featureLevel, brokers, topics, configs, nextProducerId)
                .withMembers(members);
        if (format >= ImageFormatV3.VERSION) {
            image = image.withUsers(UserFields.users(in));
        }
        if (format >= ImageFormatV4.VERSION) {
            AccessImage access = AccessFields.access(in);
            image = image.withAccess(access, HashTreePMap.from(FeatureFields.read(in)));
        }
        if (format >= ImageFormatV5.VERSION) {
            image = image.withMoves(MoveFields.image(in)).withDeleted(DeletedTopicFields.read(in));
        }
        if (format >= ImageFormatV6.VERSION) {
            image = image.withRemote(RemoteFields.image(in));
        }
        if (format >= ImageFormatV7.VERSION) {
            image = image.withDeleted(image.deleted().withDiscarded(in.list(CommandFormatV1.UUID_BYTES, in::uuid)));
            image = image.withMoves(image.moves().withRequests(MoveFields.requests(in)));
        }
        if (format >= ImageFormatV8.VERSION) {
            image = image.withAccess(image.access().withGroups(UserFields.groups(in)), image.features());
        }
        image = format >= ImageFormatV9.VERSION
                ? image.withConfigs(configs, StateFields.state(in))
                        .withDeleted(StateFields.deleted(in, image.deleted()))
                : HiddenKeyConversion.toTypedState(image);
        in.requireEnd();
        return image;
    }

    private static void write(MetadataWriter out, ClusterMember member) {
        out.int32(member.id())
                .uuid(member.directory())
                .string(member.address())
                .nullableString(member.rack())
                .bool(member.mayVote());
    }

    private static ClusterMember member(MetadataReader in) {
        int id = in.int32();
        Uuid directory = in.uuid();
        String address = in.string();
        @Nullable String rack = in.nullableString();
        return new ClusterMember(id, directory, address, rack, in.bool());
    }

    static void write(MetadataWriter out, TopicImage topic) {
        out.string(topic.name())
                .uuid(topic.id())
                .list(topic.partitions(), partition -> PartitionFields.write(out, partition));
    }

    static TopicImage topic(MetadataReader in, boolean isV1) {
        String name = in.string();
        Uuid id = in.uuid();
        List<PartitionImage> partitions = isV1
                ? in.list(ImageFormatV1.MIN_PARTITION_BYTES, () -> PartitionFields.readV1(in))
                : in.list(ImageFormatV2.MIN_PARTITION_BYTES, () -> PartitionFields.read(in));
        return new TopicImage(name, id, TreePVector.from(partitions));
    }
}
