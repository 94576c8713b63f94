package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.command.CommandProcessor;
import org.junit.jupiter.api.Test;

class ImageDeltaTest {
    private static ClusterImage newCluster() {
        ClusterImage image = ClusterImage.EMPTY;
        for (MetadataCommand command : RandomCommands.newCluster()) {
            image = CommandProcessor.apply(image, command).image();
        }
        return image;
    }

    @Test
    void containsAllChangesOfACommand() {
        long seed = TestSeed.next();
        RandomCommands commands = new RandomCommands(seed);
        ClusterImage image = newCluster();
        for (int i = 0; i < 1_000; i++) {
            MetadataCommand command = commands.nextInCluster(image);
            Applied applied = CommandProcessor.apply(image, command);
            ImageDelta changes = ImageDelta.between(image, applied.image());
            assertThat(applied.delta().topics())
                    .as("-Dseed=%s, command %s: %s", seed, i, command)
                    .containsAll(changes.topics());
            assertThat(applied.delta().configs())
                    .as("-Dseed=%s, command %s: %s", seed, i, command)
                    .containsAll(changes.configs());
            image = applied.image();
        }
    }

    @Test
    void containsNoOtherTopicWhenATopicIsCreated() {
        RandomCommands commands = new RandomCommands(1);
        ClusterImage image = newCluster();
        while (image.topics().size() < 5) {
            ClusterImage before = image;
            Applied applied = CommandProcessor.apply(image, commands.nextInCluster(image));
            image = applied.image();
            if (image.topics().size() > before.topics().size()) {
                assertThat(applied.delta().topics()).hasSize(1);
            }
        }
    }
}
