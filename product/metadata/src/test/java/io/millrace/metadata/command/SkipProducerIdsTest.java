package io.millrace.metadata.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.RecordOrigin;
import io.millrace.metadata.MetadataCommand.SkipProducerIds;
import io.millrace.metadata.codec.CommandCodec;
import io.millrace.metadata.legacy.LegacyLevel;
import io.millrace.metadata.remote.RestoreOrigin;
import io.millrace.protocol.RecordImport;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class SkipProducerIdsTest {
    private static final long COUNTED_IDS = 1L << 32;
    private static final ClusterImage NEW =
            apply(ClusterImage.EMPTY, new CreateCluster(Uuid.ONE_UUID, LegacyLevel.IDENTITIES));

    private static ClusterImage apply(ClusterImage image, MetadataCommand command) {
        var applied = CommandProcessor.apply(image, command);
        assertThat(applied.result()).isEqualTo(new CommandResult.Done());
        return applied.image();
    }

    @Test
    void firstSkipLeavesTheIdsOfClustersThatCountFromZero() {
        assertThat(apply(NEW, new SkipProducerIds(0)).nextProducerId()).isEqualTo(COUNTED_IDS);
        assertThat(apply(NEW, new SkipProducerIds(-1)).nextProducerId()).isEqualTo(COUNTED_IDS + (1L << 44) - 1);
    }

    @Test
    void laterSkipsAreShort() {
        ClusterImage first = apply(NEW, new SkipProducerIds(0));

        assertThat(apply(first, new SkipProducerIds(-1)).nextProducerId()).isEqualTo(COUNTED_IDS + (1 << 24) - 1);
    }

    @Test
    void restoredClustersLeaveTheIdsOfTheirSourceAndNeverReachImportedOnes() {
        long next = 0;
        for (int generation = 0; generation < 100; generation++) {
            long inherited = next + COUNTED_IDS;
            var origin = new RecordOrigin(new RestoreOrigin(new Uuid(5, 5), 7, 0, inherited, true, false));
            long longest = (RecordImport.FIRST_PRODUCER_ID - inherited) / 16 - 1;
            next = apply(apply(NEW, origin), new SkipProducerIds(longest)).nextProducerId();

            assertThat(next).isStrictlyBetween(inherited + COUNTED_IDS, RecordImport.FIRST_PRODUCER_ID);
        }
    }

    @Test
    void needsItsFeatureLevel() {
        ClusterImage older = apply(ClusterImage.EMPTY, new CreateCluster(Uuid.ONE_UUID, LegacyLevel.DISK_FAULTS));

        assertThat(CommandProcessor.apply(older, new SkipProducerIds(1)).result())
                .isInstanceOf(CommandResult.Refused.class);
    }

    @Test
    void keepsItsEncoding() {
        byte[] bytes = HexFormat.of().parseHex("4601" + "0000000000000007");

        assertThat(CommandCodec.encode(new SkipProducerIds(7))).isEqualTo(bytes);
        assertThat(CommandCodec.decode(ByteBuffer.wrap(bytes))).isEqualTo(new SkipProducerIds(7));
    }
}
