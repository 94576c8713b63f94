package io.millrace.metadata.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.DeletedTopics;
import io.millrace.metadata.MetadataCommand.AdoptTopic;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class DiscardedTopicsCodecTest {
    @Test
    void keepsFormatSevenAndTheOrderOfIds() {
        List<Uuid> ids = List.of(new Uuid(0, 9), new Uuid(0, 3));
        String noMoveRequests = "00000000";
        String sample =
                "07" + "00".repeat(123) + "00000002" + "00".repeat(15) + "09" + "00".repeat(15) + "03" + noMoveRequests;

        assertThat(ImageCodec.encode(ClusterImage.EMPTY.withDeleted(DeletedTopics.EMPTY.withDiscarded(ids))))
                .asHexString()
                .isEqualTo(sample);
        assertThat(ImageCodec.decode(ByteBuffer.wrap(HexFormat.of().parseHex(sample)))
                        .deleted()
                        .discarded())
                .containsExactlyElementsOf(ids);
    }

    @Test
    void forgetsTheOldestIdAboveTheLimit() {
        List<Uuid> ids = IntStream.rangeClosed(0, DeletedTopics.DISCARDED_MAX)
                .mapToObj(id -> new Uuid(1, -id))
                .toList();
        assertThat(List.copyOf(DeletedTopics.EMPTY.withDiscarded(ids).discarded()))
                .isEqualTo(ids.subList(1, ids.size()));
    }

    @Test
    void decodesAnAdoption() {
        var command =
                new AdoptTopic(new CreateTopic("a", new Uuid(1, 2), List.of(List.of(3, 4)), Map.of("k", "v")), 5, 6, 7);
        assertThat(CommandCodec.decode(ByteBuffer.wrap(CommandCodec.encode(command))))
                .isEqualTo(command);
    }
}
