package io.millrace.metadata.codec;

import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.ChangeStandby;
import io.millrace.metadata.MetadataCommand.MarkChange;
import io.millrace.metadata.standby.CopyMark;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.protocol.operation.RecordJson;
import java.util.Optional;

/** The fields of {@link ChangeStandby}. See {@link CommandFormatV1}. */
final class StandbyFields {
    private StandbyFields() {}

    static void write(MetadataWriter out, ChangeStandby change) {
        out.nullableString(change.expected().map(RecordJson::write).orElse(null))
                .nullableString(change.link().map(RecordJson::write).orElse(null))
                .list(
                        change.topics(),
                        topic -> out.uuid(topic.topicId())
                                .string(RecordJson.write(topic.expected()))
                                .string(RecordJson.write(topic.mark())));
        change.role().ifPresent(role -> out.string(RecordJson.write(role)));
    }

    static ChangeStandby read(MetadataReader in, boolean hasRole) {
        return new ChangeStandby(
                link(in),
                link(in),
                in.list(
                        CommandFormatV1.UUID_BYTES,
                        () -> new MarkChange(in.uuid(), CopyMark.parse(in.string()), CopyMark.parse(in.string()))),
                hasRole
                        ? Optional.of(RecordJson.read(MetadataCommand.PairRoleChange.class, in.string()))
                        : Optional.empty());
    }

    private static Optional<StandbyLink> link(MetadataReader in) {
        return Optional.ofNullable(in.nullableString()).map(StandbyLink::parse);
    }
}
