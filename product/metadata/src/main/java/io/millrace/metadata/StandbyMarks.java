package io.millrace.metadata;

import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.standby.CopyMark;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.protocol.operation.RecordJson;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.pcollections.PMap;

/** Stores the link of a standby and the marks of its topics with the configuration, under names that clients neither see nor set. */
public final class StandbyMarks {
    /** Begins all keys that a standby stores with the configuration. */
    public static final String PREFIX = "millrace.standby.";

    private static final String LINK = PREFIX + "link";
    private static final String MARK = PREFIX + "copy";

    /** Begins the keys of a topic that hold only until its mark changes. */
    static final String OF_MARK = MARK + '.';

    private StandbyMarks() {}

    public static boolean hasLink(ClusterImage image) {
        return image.configs(ElectionSettings.ALL_BROKERS).containsKey(LINK);
    }

    public static Optional<StandbyLink> link(ClusterImage image) {
        return Optional.ofNullable(image.configs(ElectionSettings.ALL_BROKERS).get(LINK))
                .map(StandbyLink::parse);
    }

    /** An undeleted topic can have the mark of a link that has ended. It is writable. */
    public static CopyMark of(ClusterImage image, String topic) {
        String json = image.configs(new ConfigResource(ConfigResource.Type.TOPIC, topic))
                .get(MARK);
        if (json == null) {
            return CopyMark.NONE;
        }
        CopyMark mark = CopyMark.parse(json);
        return hasLink(image) ? mark : mark.as(CopyMark.Role.WRITABLE);
    }

    /** Returns the offsets from which a copy neither deletes, compacts nor uploads records. Those of the last partitions may be missing. */
    public static List<Long> cleanupLimits(ClusterImage image, String topic) {
        return CopyNote.cleanupLimits(topic).read(image).stream()
                .flatMap(stored -> Stream.of(stored.split(",", -1)))
                .map(Long::valueOf)
                .toList();
    }

    public static ConfigChange storeCleanupLimits(String topic, List<Long> limits) {
        return CopyNote.cleanupLimits(topic)
                .store(limits.stream().map(String::valueOf).collect(Collectors.joining(",")));
    }

    /** Returns the reason why a client cannot change a topic, if it is a copy. Only brokers change a copy. */
    public static Optional<String> refusalToChange(ClusterImage image, String topic) {
        return of(image, topic).isReadOnly()
                ? Optional.of("The topic " + topic + " is a copy in this standby. Change it on the primary.")
                : Optional.empty();
    }

    /** Returns the configuration of all brokers with this link, or without any. */
    public static PMap<String, String> with(Optional<StandbyLink> link, PMap<String, String> configs) {
        return link.map(present -> configs.plus(LINK, RecordJson.write(present)))
                .orElseGet(() -> configs.minus(LINK));
    }

    /** Returns the configuration of a topic with this mark. Its limits for the cleanup start again, because a mark can truncate it. */
    public static PMap<String, String> with(CopyMark mark, PMap<String, String> configs) {
        return configs.minusAll(configs.keySet().stream()
                        .filter(key -> key.startsWith(OF_MARK))
                        .toList())
                .plus(MARK, RecordJson.write(mark));
    }
}
