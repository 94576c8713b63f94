package io.millrace.replication.follower;

import io.millrace.storage.AbortedRecords;
import io.millrace.storage.LogCopy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.ReplicaState;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.jspecify.annotations.Nullable;

/**
 * A request for checked batches of any replica. It travels as a tagged field (KIP-482) of a follower's Fetch
 * without partitions, so that it has the authentication of replication. The response has a field with the same tag. Big-endian.
 *
 * <pre>
 * request                             response, see {@link LogCopy}
 *  0 16  topic id                      0  8  end offset
 * 16  4  partition                     8  1  intact
 * 20  8  first offset                  9  4  epoch
 * 28  8  end offset                   13  4  epoch behind the request
 *                                     17  8  log start offset
 *                                     25  8  high watermark
 *                                     33  1  compacted
 *                                     34  4  number of aborted transactions
 *                                     38     each: producer id, first, last and last stable offset, 8 bytes each
 *                                            the batches
 * </pre>
 */
public record CopyRequest(Uuid topicId, int partition, long fromOffset, long endOffset) {
    private static final int TAG = 10_001;
    private static final int REQUEST_BYTES = 36;
    private static final int RESPONSE_BYTES = 38;
    private static final int ABORTED_BYTES = 32;
    private static final int NO_SESSION = -1;

    /** Returns null for an ordinary fetch. */
    public static @Nullable CopyRequest of(FetchRequestData request) {
        ByteBuffer in = request.topics().isEmpty() ? field(request.unknownTaggedFields()) : null;
        return in == null || in.remaining() != REQUEST_BYTES
                ? null
                : new CopyRequest(new Uuid(in.getLong(), in.getLong()), in.getInt(), in.getLong(), in.getLong());
    }

    /** Sends the request in the name of a broker. */
    public CompletableFuture<LogCopy> send(LeaderEndpoints brokers, int senderId, int receiverId) {
        FetchRequestData request = new FetchRequestData()
                .setReplicaState(new ReplicaState().setReplicaId(senderId))
                .setSessionEpoch(NO_SESSION);
        ByteBuffer out = ByteBuffer.allocate(REQUEST_BYTES)
                .putLong(topicId.getMostSignificantBits())
                .putLong(topicId.getLeastSignificantBits())
                .putInt(partition)
                .putLong(fromOffset)
                .putLong(endOffset);
        request.unknownTaggedFields().add(new RawTaggedField(TAG, out.array()));
        return brokers.fetch(receiverId, request).thenApply(fetched -> {
            try {
                return copy(fetched.response());
            } finally {
                fetched.release();
            }
        });
    }

    public static FetchResponseData response(LogCopy copy) {
        ByteBuffer out = ByteBuffer.allocate(RESPONSE_BYTES
                        + copy.aborted().size() * ABORTED_BYTES
                        + copy.batches().remaining())
                .putLong(copy.endOffset())
                .put((byte) (copy.intact() ? 1 : 0))
                .putInt(copy.epoch())
                .putInt(copy.epochBehindRequest())
                .putLong(copy.origin().logStartOffset())
                .putLong(copy.origin().committed())
                .put((byte) (copy.origin().compacted() ? 1 : 0))
                .putInt(copy.aborted().size());
        copy.aborted()
                .forEach(each -> out.putLong(each.producerId())
                        .putLong(each.firstOffset())
                        .putLong(each.lastOffset())
                        .putLong(each.lastStableOffset()));
        FetchResponseData response = new FetchResponseData();
        response.unknownTaggedFields()
                .add(new RawTaggedField(TAG, out.put(copy.batches().duplicate()).array()));
        return response;
    }

    private static LogCopy copy(FetchResponseData response) {
        Errors.forCode(response.errorCode()).maybeThrow();
        ByteBuffer in = field(response.unknownTaggedFields());
        if (in == null) {
            throw new UnsupportedVersionException("The broker does not send copies for repairs");
        }
        long end = in.getLong();
        boolean intact = in.get() == 1;
        int epoch = in.getInt();
        int epochBehind = in.getInt();
        var origin = new LogCopy.Origin(in.getLong(), in.getLong(), in.get() == 1);
        List<AbortedRecords> aborted = new ArrayList<>();
        for (int count = in.getInt(); count > 0; count--) {
            aborted.add(new AbortedRecords(in.getLong(), in.getLong(), in.getLong(), in.getLong()));
        }
        return new LogCopy(end, intact, in.slice(), aborted, epoch, epochBehind, origin);
    }

    private static @Nullable ByteBuffer field(List<RawTaggedField> fields) {
        for (RawTaggedField field : fields) {
            if (field.tag() == TAG) {
                return ByteBuffer.wrap(field.data());
            }
        }
        return null;
    }
}
