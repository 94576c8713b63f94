package io.millrace.cli.record;

import io.millrace.cli.command.CliException;
import io.millrace.cli.input.RecordFormatException;
import io.millrace.cli.input.UnreadableInputException;
import io.millrace.formats.KeySample;
import io.millrace.formats.SplitKeys;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.util.HashSet;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Reads the keys in a file of {@code consume --json} before {@code produce} sends the first of them.
 *
 * @param file reads a regular file from its start at each call
 */
record DumpFile(Supplier<ProduceInput> file, InputOptions options, Function<InputStream, InputOptions.Source> sources) {
    private static final int SAMPLED_MAX = KeySample.PARTITIONS_MAX * KeySample.RECORDS_PER_PARTITION;

    /** @param needForOrder see {@link SplitKeys#needForOrder} */
    void refuseSplitKeys(String needForOrder) {
        var keys = new SplitKeys();
        do {
            forEachKey((key, partition) -> {
                OptionalInt other = keys.add(key, partition);
                if (other.isPresent()) {
                    throw CliException.failed(
                            "A key in the file is from partition " + partition + ", and earlier from partition "
                                    + other.getAsInt() + ", so it is unknown which of its records is the latest. "
                                    + needForOrder
                                    + " Send the older records and the newer ones in two runs. 'millrace consume' selects them with"
                                    + " --partition, or with --to and --from.");
                }
            });
        } while (keys.nextPass());
    }

    void check(KeptPartitions kept) {
        do {
            forEachKey(kept::add);
        } while (kept.nextPass());
    }

    /** Returns the first keys of the originals. Their highest partition stands for the size of their topic. */
    KeySample sample() {
        Set<KeySample.Key> sampled = new HashSet<>();
        var highest = new AtomicInteger();
        forEachKey((key, partition) -> {
            highest.accumulateAndGet(partition, Math::max);
            if (sampled.size() < SAMPLED_MAX) {
                KeySample.Key.find(partition, key).ifPresent(sampled::add);
            }
        });
        return new KeySample(highest.get() + 1, sampled);
    }

    private void forEachKey(ObjIntConsumer<byte[]> action) {
        try (var input = file.get();
                InputStream bytes = options.unpacked(input)) {
            InputOptions.Source source = sources.apply(bytes);
            for (byte[] item = source.reader().next();
                    item != null;
                    item = source.reader().next()) {
                if (!source.parser().isSkipped(item)) {
                    ProducerRecord<byte[], byte[]> next = source.parser().parse(item);
                    if (source.parser().wasCopy() && next.key() != null && next.partition() != null) {
                        action.accept(next.key(), next.partition());
                    }
                }
            }
        } catch (RecordFormatException | UnreadableInputException | CharacterCodingException _) {
            // The sending stops at the same item, and reports it.
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
