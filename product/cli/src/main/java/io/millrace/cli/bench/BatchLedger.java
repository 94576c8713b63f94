package io.millrace.cli.bench;

import io.millrace.cli.command.CliException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Compares the acknowledged batches of one partition with those that are read back. Either may come first. A batch whose response was lost
 * may be in the log or not. A difference is a {@link CliException}. Pure.
 */
final class BatchLedger {
    private final int partition;
    private final int recordsPerBatch;

    /** CRCs by offset: below the position of batches without an acknowledgement, from there on of those that are not read yet. */
    private final Map<Long, Integer> unmatched = new HashMap<>();

    private long sentRecords;
    private long position;
    private long acknowledgedEnd;

    BatchLedger(int partition, int recordsPerBatch) {
        this.partition = partition;
        this.recordsPerBatch = recordsPerBatch;
    }

    /** The next offset to read. */
    long position() {
        return position;
    }

    void sent() {
        sentRecords += recordsPerBatch;
    }

    void acknowledged(long offset, int crc) {
        if (offset < position) {
            require(
                    Objects.equals(unmatched.remove(offset), crc),
                    offset,
                    "another batch was read than was acknowledged");
        } else {
            require(
                    offset % recordsPerBatch == 0 && unmatched.put(offset, crc) == null,
                    offset,
                    "two acknowledged batches overlap");
        }
        acknowledgedEnd = Math.max(acknowledgedEnd, offset + recordsPerBatch);
    }

    /** Returns false if the batch has been read before, as happens while a leader moves. */
    boolean read(long offset, int records, int crc, boolean hasValidCrc) {
        require(hasValidCrc, offset, "the batch does not match its checksum");
        if (offset < position) {
            return false;
        }
        require(offset == position, position, "records are missing");
        require(
                records == recordsPerBatch && offset < sentRecords,
                offset,
                "the log has records that this command has not sent");
        Integer acknowledged = unmatched.remove(offset);
        if (acknowledged == null) {
            unmatched.put(offset, crc);
        } else {
            require(acknowledged == crc, offset, "another batch was read than was acknowledged");
        }
        position += records;
        return true;
    }

    /** Whether all batches have been read. The end offset is that of the log after the last acknowledgement. */
    boolean isReadTo(long endOffset) {
        require(endOffset >= acknowledgedEnd, endOffset, "the log ends before its acknowledged records");
        return position >= endOffset;
    }

    private void require(boolean condition, long offset, String problem) {
        if (!condition) {
            throw CliException.failed(
                    "The check of the records has failed at offset " + offset + " of partition " + partition + ": "
                            + problem
                            + ". Unless another client has used the topic, the cluster has lost or changed records. See the logs of the brokers.");
        }
    }
}
