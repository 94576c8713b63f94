package io.millrace.metadata.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.MetadataCommand.ChangeStandby;
import io.millrace.metadata.MetadataCommand.MarkChange;
import io.millrace.metadata.SinglePartitionCluster;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.codec.CommandCodec;
import io.millrace.metadata.standby.CopyMark;
import io.millrace.metadata.standby.StandbyLink;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class StandbyCommandsTest {
    private static final Optional<StandbyLink> LINK = Optional.of(new StandbyLink(
            "primary",
            Map.of("sasl.jaas.config", "secret"),
            Map.of(),
            List.of("a*"),
            List.of(),
            1,
            false,
            StandbyLink.Phase.FOLLOWING));
    private static final CopyMark COPY =
            new CopyMark(CopyMark.Role.COPY, "source", 3, new CopyMark.Rewind(100, List.of(7L), false));

    private final SinglePartitionCluster cluster =
            SinglePartitionCluster.withBrokers(3).topic(0, 1, 2);

    private static ChangeStandby change(Optional<StandbyLink> expected, CopyMark before, CopyMark mark) {
        return new ChangeStandby(expected, LINK, List.of(new MarkChange(SinglePartitionCluster.TOPIC, before, mark)));
    }

    private CopyMark mark() {
        return StandbyMarks.of(
                cluster.image(),
                cluster.image()
                        .topic(SinglePartitionCluster.TOPIC)
                        .orElseThrow()
                        .name());
    }

    @Test
    void startsALeaderEpochWithEachMark() {
        cluster.apply(change(Optional.empty(), CopyMark.NONE, COPY));
        assertThat(cluster.partition().leaderEpoch()).isEqualTo(100);
        assertThat(mark()).isEqualTo(COPY);

        cluster.apply(change(LINK, COPY, COPY.as(CopyMark.Role.STOPPED)));
        assertThat(cluster.partition().leaderEpoch()).isEqualTo(101);
        assertThat(cluster.partition().inSync()).containsExactly(0, 1, 2);

        cluster.apply(new ChangeStandby(LINK, Optional.empty(), List.of()));
        assertThat(mark().isReadOnly()).isFalse();
    }

    @Test
    void refusesTheChangeOfADirectorThatIsBehind() {
        cluster.apply(change(Optional.empty(), CopyMark.NONE, COPY));

        cluster.assertRefused(change(Optional.empty(), COPY, CopyMark.NONE), Errors.INVALID_UPDATE_VERSION);
        cluster.assertRefused(change(LINK, CopyMark.NONE, COPY), Errors.INVALID_UPDATE_VERSION);
        var inPresentEpoch =
                new CopyMark(CopyMark.Role.COPY, "source", 3, new CopyMark.Rewind(100, List.of(0L), false));
        cluster.assertRefused(change(LINK, COPY, inPresentEpoch), Errors.INVALID_UPDATE_VERSION);
    }

    @Test
    void storesTheLoginButDoesNotPrintIt() {
        ChangeStandby command = change(Optional.empty(), CopyMark.NONE, COPY);

        assertThat(CommandCodec.decode(ByteBuffer.wrap(CommandCodec.encode(command))))
                .isEqualTo(command);
        assertThat(command).asString().doesNotContain("secret");
    }
}
