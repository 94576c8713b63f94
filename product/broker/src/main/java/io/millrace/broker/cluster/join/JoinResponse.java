package io.millrace.broker.cluster.join;

import io.millrace.metadata.FeatureLevel;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import org.apache.kafka.common.Uuid;

/**
 * The response to a {@link JoinRequest}. Big endian; strings as {@link DataOutputStream#writeUTF} writes them.
 *
 * <pre>
 *  0  magic    8 bytes of ASCII: MRPEjoi1
 *  8  outcome  int8: 0 admitted, 1 refused, 2 retry, 3 without cluster, 4 removed
 *  9  cluster    2 x int64, if admitted   |  9  reason  string, if 1 or 2   |  9  version  int64, if 4
 * 25  broker id  int32
 *     latest   int32: latest feature level that the responding broker supports. Release 1.2 and older close the connection instead
 * </pre>
 */
public sealed interface JoinResponse {
    /** The broker is a member of the cluster and has this id. */
    record Admitted(Uuid cluster, int brokerId) implements JoinResponse {}

    /** The broker cannot join, and must not repeat the request. */
    record Refused(String reason) implements JoinResponse {}

    /** The broker has to repeat the request later. */
    record Retry(String reason) implements JoinResponse {}

    /** The responding broker belongs to no cluster and is looking for one itself. */
    record WithoutCluster() implements JoinResponse {}

    /**
     * The broker has been removed from the cluster.
     *
     * @param version of the metadata in which the broker is missing. If it is older than the broker's own metadata, the
     *     responding broker lags and the response proves nothing
     */
    record Removed(long version) implements JoinResponse {}

    int ADMITTED = 0;
    int REFUSED = 1;
    int RETRY = 2;
    int WITHOUT_CLUSTER = 3;
    int REMOVED = 4;

    default void write(DataOutputStream out) throws IOException {
        out.writeLong(JoinRequest.MAGIC);
        switch (this) {
            case Admitted admitted -> {
                out.writeByte(ADMITTED);
                out.writeLong(admitted.cluster.getMostSignificantBits());
                out.writeLong(admitted.cluster.getLeastSignificantBits());
                out.writeInt(admitted.brokerId);
            }
            case Refused refused -> {
                out.writeByte(REFUSED);
                out.writeUTF(refused.reason);
            }
            case Retry retry -> {
                out.writeByte(RETRY);
                out.writeUTF(retry.reason);
            }
            case WithoutCluster _ -> out.writeByte(WITHOUT_CLUSTER);
            case Removed removed -> {
                out.writeByte(REMOVED);
                out.writeLong(removed.version);
            }
        }
        out.writeInt(FeatureLevel.LATEST);
        out.flush();
    }

    static JoinResponse read(DataInputStream in) throws IOException {
        if (in.readLong() != JoinRequest.MAGIC) {
            throw new IOException("its response is not that of a Millrace broker, or of an unsupported version");
        }
        int outcome = in.readByte();
        return switch (outcome) {
            case ADMITTED -> {
                Uuid cluster = new Uuid(in.readLong(), in.readLong());
                yield new Admitted(cluster, in.readInt());
            }
            case REFUSED -> new Refused(in.readUTF());
            case RETRY -> new Retry(in.readUTF());
            case WITHOUT_CLUSTER -> new WithoutCluster();
            case REMOVED -> new Removed(in.readLong());
            default -> throw new IOException("its response has the unknown outcome " + outcome);
        };
    }
}
