package io.millrace.rest.produce;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.rest.produce.ProducerSlots.Lease;
import io.millrace.rest.produce.ProducerSlots.Partition;
import io.millrace.rest.produce.ProducerSlots.Sequence;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;

class ProducerSlotsTest {
    private final Uuid topic = Uuid.randomUuid();
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final AtomicInteger wakes = new AtomicInteger();
    private long ids;
    private Supplier<CompletableFuture<Long>> source = () -> completedFuture(ids++);
    private final ProducerSlots slots = new ProducerSlots(() -> source.get(), channel.eventLoop());

    private Lease lease(int partition) {
        return Objects.requireNonNull(slots.lease(new Partition(topic, partition), () -> {}));
    }

    @Test
    void continuesTheSequenceAfterStoredAndRefusedBatches() {
        slots.release(lease(0), 3);
        slots.release(lease(0), 0);

        assertThat(lease(0).sequence()).isEqualTo(new Sequence(0, (short) 0, 3));
    }

    @Test
    void startsANewEpochAfterAnUnknownOutcomeAndANewIdAfterTheLastEpoch() {
        slots.discard(lease(0));
        Lease second = lease(0);
        assertThat(second.sequence()).isEqualTo(new Sequence(0, (short) 1, 0));

        slots.discard(second);
        IntStream.range(2, Short.MAX_VALUE).forEach(_ -> slots.discard(lease(0)));
        Lease renewed = lease(0);
        assertThat(renewed.sequence()).isEqualTo(new Sequence(1, (short) 0, 0));

        slots.discardWithId(renewed);
        assertThat(lease(0).sequence().producerId()).isEqualTo(2);
    }

    @Test
    void manyPartitionsShareOneProducerId() {
        assertThat(IntStream.range(0, 5_000).mapToObj(this::lease))
                .allMatch(lease -> lease.sequence().producerId() == 0);
    }

    @Test
    void batchesOfAPartitionHaveDifferentIdsAndWaitAtTheLimit() {
        List<Lease> all =
                Stream.generate(() -> lease(0)).limit(ProducerSlots.SLOTS_MAX).toList();
        assertThat(all).extracting(lease -> lease.sequence().producerId()).doesNotHaveDuplicates();
        assertThat(slots.lease(new Partition(topic, 0), wakes::incrementAndGet)).isNull();

        slots.release(all.get(7), 1);

        assertThat(wakes).hasValue(1);
        assertThat(lease(0).sequence()).isEqualTo(new Sequence(7, (short) 0, 1));
    }

    @Test
    void sendsWithoutAnIdWhileTheControllerGivesNone() {
        var id = new CompletableFuture<Long>();
        source = () -> id;
        assertThat(slots.lease(new Partition(topic, 0), wakes::incrementAndGet)).isNull();

        id.completeExceptionally(new TimeoutException());
        channel.runPendingTasks();

        assertThat(wakes).hasValue(1);
        Lease plain = lease(0);
        assertThat(plain.isIdempotent()).isFalse();
        slots.release(plain, 1);
        source = () -> completedFuture(9L);
        assertThat(lease(0).sequence()).isEqualTo(new Sequence(9, (short) 0, 0));
    }
}
