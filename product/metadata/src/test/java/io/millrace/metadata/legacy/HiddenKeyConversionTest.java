package io.millrace.metadata.legacy;

import static io.millrace.metadata.ElectionSettings.ALL_BROKERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.RaiseFeatureLevel;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.RandomCommands;
import io.millrace.metadata.RandomState;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.TestSeed;
import io.millrace.metadata.codec.CommandCodec;
import io.millrace.metadata.codec.ImageCodec;
import io.millrace.metadata.command.AgreedBrokerKey;
import io.millrace.metadata.command.CommandProcessor;
import io.millrace.metadata.state.StatePart;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.zip.CRC32;
import java.util.zip.GZIPInputStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HiddenKeyConversionTest {
    private static final int OLD = FeatureLevel.TYPED_STATE - 1;

    /** Later parts exist only at the new level. */
    private static final List<StatePart<?, ?>> OLD_PARTS =
            HiddenKeys.ALL.stream().<StatePart<?, ?>>map(HiddenKey::part).toList();

    private static ClusterImage created(int level) {
        return apply(
                apply(ClusterImage.EMPTY, new CreateCluster(new Uuid(7, 7), level)),
                new RegisterBroker(RandomCommands.broker(0, null, false)));
    }

    private static ClusterImage apply(ClusterImage image, MetadataCommand command) {
        return CommandProcessor.apply(image, command).image();
    }

    private static MetadataCommand stored(MetadataCommand command, int level) {
        return CommandCodec.decode(ByteBuffer.wrap(CommandCodec.encode(command, level)));
    }

    private static ClusterImage stored(ClusterImage image) {
        return ImageCodec.decode(ByteBuffer.wrap(ImageCodec.encode(image)));
    }

    /** A command in the old format can be applied at the new level, if the level is raised while it is pending. */
    @ParameterizedTest
    @ValueSource(ints = {OLD, FeatureLevel.TYPED_STATE})
    void commandsAndImagesAreTheSameInBothFormats(int level) {
        long seed = TestSeed.next();
        var commands = new RandomState(seed, OLD_PARTS);
        Set<StatePart<?, ?>> used = new HashSet<>();
        ClusterImage image = created(level);
        for (int i = 0; i < 1_000; i++) {
            MetadataCommand command = commands.next(image);
            assertThat(stored(command, OLD)).as("-Dseed=%d", seed).isEqualTo(command);
            assertThat(stored(command, FeatureLevel.TYPED_STATE))
                    .as("-Dseed=%d", seed)
                    .isEqualTo(command);
            image = apply(image, command);
            assertThat(stored(image)).as("-Dseed=%d", seed).isEqualTo(image);
            used.addAll(image.state().parts());
        }
        if (level == FeatureLevel.TYPED_STATE) {
            used.remove(StateParts.INCOMPLETE_COPIES); // at this level, the deletion of a copy sets it
        }
        assertThat(used).as("-Dseed=%d", seed).containsExactlyInAnyOrderElementsOf(OLD_PARTS);
    }

    @Test
    void raisingTheLevelChangesTheFormatAndKeepsTheState() {
        long seed = TestSeed.next();
        var commands = new RandomState(seed, OLD_PARTS);
        ClusterImage before = created(OLD);
        for (int i = 0; i < 500; i++) {
            before = apply(before, commands.next(before));
        }

        ClusterImage after = apply(stored(before), new RaiseFeatureLevel(FeatureLevel.TYPED_STATE));

        assertThat(ImageCodec.encode(before)[0]).isLessThan((byte) 9);
        assertThat(ImageCodec.encode(after)[0]).isEqualTo((byte) 9);
        assertThat(stored(after)).as("-Dseed=%d", seed).isEqualTo(after);
        assertThat(after.state()).as("-Dseed=%d", seed).isEqualTo(before.state());
        assertThat(after.deleted()).as("-Dseed=%d", seed).isEqualTo(before.deleted());
    }

    /**
     * Release 1.2.0 has applied the commands of this file, which {@link RandomState} has generated. Each is stored with its length, and
     * with the CRC-32 of the snapshot that the release has written afterwards.
     */
    @Test
    void commandsHaveTheSameResultsAsInRelease120() throws IOException {
        ClusterImage image = ClusterImage.EMPTY;
        try (var in = new DataInputStream(
                new GZIPInputStream(Objects.requireNonNull(getClass().getResourceAsStream("/commands-of-1.2.0.gz"))))) {
            for (int left = in.readInt(); left > 0; left--) {
                byte[] bytes = in.readNBytes(in.readInt());
                MetadataCommand command = CommandCodec.decode(ByteBuffer.wrap(bytes));
                assertThat(CommandCodec.encode(command, OLD)).as("%s", command).isEqualTo(bytes);
                image = apply(image, command);
                CRC32 snapshot = new CRC32();
                snapshot.update(ImageCodec.encode(image));
                assertThat((int) snapshot.getValue()).as("after %s", command).isEqualTo(in.readInt());
            }
        }
        assertThat(image.state().isEmpty()).isFalse();
        assertThat(image.configs().values().stream().flatMap(values -> values.keySet().stream()))
                .allMatch(key -> key.startsWith("key-") || key.equals("retention.ms"));
    }

    @ParameterizedTest
    @ValueSource(ints = {OLD, FeatureLevel.TYPED_STATE})
    void changeOfTheConfigurationCannotReachTheState(int level) {
        ClusterImage before = created(level);
        var change = new ConfigChange(
                ALL_BROKERS, Map.of("millrace.broker.key", "chosen"), List.of("millrace.min.insync.by.replicas"));

        ClusterImage after = apply(before, stored(new ChangeConfigs(List.of(change)), level));

        assertThat(after.state()).isEqualTo(before.state());
    }

    @Test
    void textOfImagesAndCommandsHasNoSecret() {
        MetadataCommand proposal = AgreedBrokerKey.propose("the-secret");

        var applied = CommandProcessor.apply(created(OLD), proposal);

        assertThat(proposal + " " + applied).contains("broker key").doesNotContain("the-secret");
    }
}
