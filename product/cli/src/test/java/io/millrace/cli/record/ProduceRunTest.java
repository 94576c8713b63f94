package io.millrace.cli.record;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.input.LineReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.SequenceInputStream;
import java.io.Writer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.MockProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProduceRunTest {
    private final PrintWriter ignored = new PrintWriter(Writer.nullWriter());
    private final ProduceRun run = new ProduceRun("t", (next, _, _) -> next, false, ignored, ignored);
    private final List<Callback> callbacks = new ArrayList<>();
    private int flushes;

    /** Responds only while the command waits. */
    private final MockProducer<byte[], byte[]> producer =
            new MockProducer<>(false, null, new ByteArraySerializer(), new ByteArraySerializer()) {
                @Override
                public synchronized Future<RecordMetadata> send(
                        ProducerRecord<byte[], byte[]> next, Callback callback) {
                    callbacks.add(callback);
                    return super.send(next, callback);
                }

                @Override
                public synchronized void flush() {
                    flushes++;
                    beforeFlush.run();
                    super.flush();
                }
            };

    private Runnable beforeFlush = () -> {};

    private void send(String lines) throws IOException {
        var reader = new LineReader(new ByteArrayInputStream(lines.getBytes(UTF_8)), Integer.MAX_VALUE);
        run.sendAll(producer, reader, line -> new ProducerRecord<>("t", line), ProduceInput.open(null));
    }

    @Test
    void waitsForTheBrokerWhenTheBacklogIsFull() throws IOException {
        send(("x".repeat(100_000) + '\n').repeat(100));

        assertThat(flushes).isGreaterThanOrEqualTo(3);
        assertThat(producer.history()).hasSize(100);
        assertThat(run.failure()).isNull();
    }

    @Test
    void namesTheFirstLineWithoutAcknowledgementWhenALaterOneFailsEarlier() throws IOException {
        beforeFlush = () -> {
            callbacks.get(2).onCompletion(null, new TimeoutException("expired in the queue"));
            callbacks.get(1).onCompletion(null, new TimeoutException("expired in flight"));
        };
        send("a\nb\nc\n");

        assertThat(run.failure()).hasMessageStartingWith("Line 2 was not acknowledged");
    }

    @Test
    void reportsAnUnknownOutcomeAfterATimeout() throws IOException {
        beforeFlush = () -> producer.errorNext(new TimeoutException("expired"));
        send("a\n");

        assertThat(run.failure()).hasMessageContainingAll("Line 1 was not acknowledged", "may or may not");
    }

    @Test
    void reportsARefusedRecordAsNotWritten() throws IOException {
        beforeFlush = () -> producer.errorNext(new RecordTooLargeException("too large"));
        send("a\n");

        assertThat(run.failure()).hasMessageContaining("Line 1 was not written");
    }

    @Test
    void doesNotTakeASilentBrokerForAMissingTopic() throws IOException {
        producer.sendException = new TimeoutException("Topic t not present in metadata after 10000 ms.");
        send("a\n");

        assertThat(run.failure()).hasMessageStartingWith("Line 1 was not written: No response from the broker");
    }

    @Test
    void namesATopicThatTheBrokerDoesNotKnow() throws IOException {
        producer.sendException = new TimeoutException(
                "Topic t not present in metadata after 10000 ms.", new UnknownTopicOrPartitionException());
        send("a\n");

        assertThat(run.failure()).hasMessageStartingWith("Topic 't' does not exist");
    }

    @Test
    void listsEveryLineThatFailedAmongWrittenOnes() throws IOException {
        beforeFlush = () -> {
            producer.completeNext();
            producer.errorNext(new RecordTooLargeException("too large"));
            producer.completeNext();
            producer.errorNext(new RecordTooLargeException("too large"));
            producer.errorNext(new RecordTooLargeException("too large"));
            producer.errorNext(new TimeoutException("expired"));
        };
        send("a\nb\nc\nd\ne\nf\ng\n");

        assertThat(run.failure())
                .hasMessageStartingWith("Line 2 was not written")
                .hasMessageEndingWith("""

                Not written: line 2, line 4 to line 5.
                May or may not be in the topic: line 6.
                The command has written all other records up to line 7, and has sent no further ones.""");
    }

    @Test
    void sendsNoLineThatArrivesAfterAFailure() throws IOException {
        var late = new ByteArrayInputStream("later\n".getBytes(UTF_8)) {
            @Override
            public synchronized int read(byte[] bytes, int offset, int length) {
                producer.errorNext(new RecordTooLargeException("too large"));
                return super.read(bytes, offset, length);
            }
        };
        var input = new ProduceInput(
                new SequenceInputStream(new ByteArrayInputStream("first\n".getBytes(UTF_8)), late), 0, false, true);

        run.sendAll(producer, new LineReader(input, Integer.MAX_VALUE), line -> new ProducerRecord<>("t", line), input);

        assertThat(callbacks).hasSize(1);
        assertThat(run.failure()).hasMessageStartingWith("Line 1 was not written");
    }

    @Test
    void failsIfItIsStoppedBeforeTheEndOfAFile(@TempDir Path directory) throws IOException {
        try (var input = ProduceInput.open(Files.writeString(directory.resolve("records"), "a\nb\n"))) {
            // The signal comes between two records, when no call of the producer is there to fail.
            var reader = new LineReader(input, Integer.MAX_VALUE);
            run.interrupt(producer);
            run.sendAll(producer, reader, line -> new ProducerRecord<>("t", line), input);
        }

        assertThat(run.failure()).hasMessageContaining("may have left out a part of its input");
    }

    @Test
    void succeedsIfItIsStoppedAfterTheEndOfAFile(@TempDir Path directory) throws IOException {
        try (var input = ProduceInput.open(Files.writeString(directory.resolve("records"), "a"))) {
            run.sendAll(
                    producer, new LineReader(input, Integer.MAX_VALUE), line -> new ProducerRecord<>("t", line), input);
        }
        run.interrupt(producer);

        assertThat(run.failure()).isNull();
    }

    @Test
    void sendsNoFragmentIfTheSignalHasAlsoEndedAPipe() throws IOException {
        InputStream end = new InputStream() {
            @Override
            public int read() {
                run.interrupt(producer);
                return -1;
            }

            @Override
            public int read(byte[] bytes, int offset, int length) {
                return read();
            }
        };
        var pipe = new SequenceInputStream(new ByteArrayInputStream("a\nha".getBytes(UTF_8)), end);
        var input = new ProduceInput(pipe, 0, false, true);

        run.sendAll(producer, new LineReader(input, Integer.MAX_VALUE), line -> new ProducerRecord<>("t", line), input);

        assertThat(callbacks).hasSize(1);
        assertThat(run.failure()).hasMessageContainingAll("may have left out a part of its input", "up to line 1,");
    }

    @Test
    void progressShowsTheShareOfTheFileThatWasRead(@TempDir Path directory) throws IOException {
        try (var input = ProduceInput.open(Files.write(directory.resolve("records"), new byte[4_000]))) {
            assertThat(input.progress()).doesNotContain("left");
            assertThat(input.readNBytes(1_000)).hasSize(1_000);
            assertThat(input.progress()).contains(", 25 % of 4").endsWith(" left");
        }
    }

    @Test
    void readsARedirectedFileAgainWithoutMovingItsPosition(@TempDir Path directory) throws IOException {
        try (var stdin = FileChannel.open(Files.writeString(directory.resolve("records"), "title\nab"))) {
            var again = ProduceInput.repeated(stdin.position(6));
            for (int pass = 1; pass <= 2; pass++) {
                try (var input = again.get()) {
                    assertThat(input.readAllBytes()).containsExactly('a', 'b');
                }
                assertThat(stdin.position()).isEqualTo(5 + pass);
                stdin.position(7);
            }
        }
    }
}
