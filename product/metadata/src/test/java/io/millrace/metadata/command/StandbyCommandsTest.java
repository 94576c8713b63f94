package io.millrace.metadata.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ChangeStandby;
import io.millrace.metadata.MetadataCommand.ChangeState;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.MetadataCommand.MarkChange;
import io.millrace.metadata.SinglePartitionCluster;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.codec.CommandCodec;
import io.millrace.metadata.legacy.HiddenKeyConversion;
import io.millrace.metadata.standby.CopyLimits;
import io.millrace.metadata.standby.CopyMark;
import io.millrace.metadata.standby.CopyRow;
import io.millrace.metadata.standby.InheritedKeys;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.metadata.state.StateChange;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class StandbyCommandsTest {
    private static final Optional<StandbyLink> LINK = Optional.of(new StandbyLink(
            "primary",
            Map.of("sasl.jaas.config", "secret"),
            Map.of(),
            List.of("a*"),
            List.of(),
            Optional.empty(),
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
    void newMarkRemovesTheNotesOfTheEarlierOneButNotTheInheritedKeys() {
        cluster.apply(change(Optional.empty(), CopyMark.NONE, COPY));
        String topic = cluster.image()
                .topic(SinglePartitionCluster.TOPIC)
                .orElseThrow()
                .name();
        cluster.apply(new ChangeState(notes(topic)));

        cluster.apply(change(LINK, COPY, COPY.as(CopyMark.Role.STOPPED)));

        assertThat(cluster.image().state().ofTopic(topic).parts())
                .contains(StateParts.COPY_MARKS, StateParts.COPY_INHERITED_KEYS)
                .doesNotContain(
                        StateParts.COPY_ROWS,
                        StateParts.COPY_COMPLETE_MS,
                        StateParts.COPY_STOPS,
                        StateParts.COPY_LIMITS);
        assertThat(cluster.image().configs().values())
                .flatMap(Map::keySet)
                .noneMatch(key -> key.toString().contains("standby"));
    }

    @Test
    void readsAndWritesTheNotesOfThePreviousRelease() {
        Map<String, String> texts = Map.of(
                "millrace.standby.copy.row",
                "{\"name\":\"t\",\"state\":\"stopped\",\"lag\":-1,\"atRisk\":-1,\"problem\":\"why\",\"heldBack\":\"\"}",
                "millrace.standby.copy.complete.ms",
                "5",
                "millrace.standby.copy.stop.0",
                "why",
                "millrace.standby.copy.cleanup.limits",
                "7,0",
                "millrace.standby.inherited",
                "");
        var old = new ChangeConfigs(
                List.of(new ConfigChange(new ConfigResource(ConfigResource.Type.TOPIC, "t"), texts, List.of())));

        assertThat(HiddenKeyConversion.toHiddenKeys(new ChangeState(notes("t"))))
                .isEqualTo(old);
        assertThat(HiddenKeyConversion.toTypedState(old))
                .isInstanceOfSatisfying(
                        ChangeState.class, typed -> assertThat(typed.changes()).hasSameElementsAs(notes("t")));
    }

    private static List<StateChange<?, ?>> notes(String topic) {
        return List.of(
                StateParts.COPY_ROWS.set(topic, new CopyRow(topic, CopyRow.State.STOPPED, -1, -1, "why", "")),
                StateParts.COPY_COMPLETE_MS.set(topic, 5L),
                StateParts.COPY_STOPS.set(new TopicPartition(topic, 0), "why"),
                StateParts.COPY_LIMITS.set(topic, new CopyLimits(List.of(7L, 0L))),
                StateParts.COPY_INHERITED_KEYS.set(topic, new InheritedKeys(List.of())));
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
