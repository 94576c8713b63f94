package io.millrace.storage.work;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class InboxTest {
    private static final int PRODUCERS = 4;
    private static final int ITEMS_PER_PRODUCER = 50_000;

    private static final class Message extends Inbox.Item {
        private final int producer;
        private final int number;

        Message(int producer, int number) {
            this.producer = producer;
            this.number = number;
        }
    }

    /** Takes all messages and checks that those of each producer are in order. */
    private static final class Consumer implements Worker.Step {
        private final Inbox<Message> inbox = new Inbox<>(Message.class);
        private final int[] next = new int[PRODUCERS];
        private volatile int taken;

        @Override
        public boolean run() {
            int before = taken;
            int count = before;
            @Nullable Message message;
            while ((message = inbox.take()) != null) {
                assertThat(message.number).isEqualTo(next[message.producer]++);
                count++;
            }
            taken = count;
            return count > before;
        }

        @Override
        public boolean isIdle() {
            return inbox.isEmpty();
        }

        @Override
        public void died(Throwable cause) {
            taken = -1;
        }
    }

    @Test
    void deliversTheItemsOfEachProducerOnceAndInOrder() throws Exception {
        Consumer consumer = new Consumer();
        try (ThreadWorkers workers = new ThreadWorkers("test")) {
            Worker worker = workers.start("test-consumer", consumer);
            List<Thread> producers = new ArrayList<>();
            for (int i = 0; i < PRODUCERS; i++) {
                int producer = i;
                producers.add(Thread.ofPlatform().start(() -> {
                    for (int n = 0; n < ITEMS_PER_PRODUCER; n++) {
                        consumer.inbox.put(new Message(producer, n));
                        worker.wake();
                    }
                }));
            }
            for (Thread producer : producers) {
                producer.join();
            }
            worker.stop();
        }
        assertThat(consumer.taken).isEqualTo(PRODUCERS * ITEMS_PER_PRODUCER);
    }
}
