package io.millrace.broker.cluster.join;

import io.millrace.metadata.FeatureLevelRange;
import io.millrace.metadata.MetadataCommand.AdmitBroker;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * The request of a broker to a broker of the cluster that it joins or belongs to. Sent first on a connection. Big
 * endian; strings as {@link DataOutputStream#writeUTF} writes them.
 *
 * <pre>
 *  0  magic      8 bytes of ASCII: MRPEjoi1
 *  8  cluster    2 x int64: the cluster that the broker belongs to; zeros if none
 * 24  directory  2 x int64: id of the broker's data directory
 * 40  broker id  int32: the id that the broker requires; -1 for any
 * 44  oldest     int32: oldest feature level that the broker supports
 * 48  latest     int32: latest feature level that the broker supports
 * 52  joins      int8: 1 if the broker joins, 0 if it is a member that reports its address
 * 53  address    string: HOST:PORT where other brokers reach the broker
 *     rack       string: empty if not known
 * </pre>
 *
 * @param joins whether the broker joins the cluster, or is a member that reports its address after a restart
 */
public record JoinRequest(Uuid cluster, boolean joins, AdmitBroker broker) {
    static final long MAGIC = 0x4d525045_6a6f6931L;

    void write(DataOutputStream out) throws IOException {
        out.writeLong(MAGIC);
        out.writeLong(cluster.getMostSignificantBits());
        out.writeLong(cluster.getLeastSignificantBits());
        out.writeLong(broker.directory().getMostSignificantBits());
        out.writeLong(broker.directory().getLeastSignificantBits());
        out.writeInt(broker.id());
        out.writeInt(broker.featureLevels().oldest());
        out.writeInt(broker.featureLevels().latest());
        out.writeBoolean(joins);
        out.writeUTF(broker.address());
        @Nullable String rack = broker.rack();
        out.writeUTF(rack == null ? "" : rack);
        out.flush();
    }

    static JoinRequest read(DataInputStream in) throws IOException {
        if (in.readLong() != MAGIC) {
            throw new IOException("The connection does not start with a request to join the cluster");
        }
        Uuid cluster = new Uuid(in.readLong(), in.readLong());
        Uuid directory = new Uuid(in.readLong(), in.readLong());
        int id = in.readInt();
        FeatureLevelRange levels = new FeatureLevelRange(in.readInt(), in.readInt());
        boolean joins = in.readBoolean();
        String address = in.readUTF();
        String rack = in.readUTF();
        return new JoinRequest(
                cluster, joins, new AdmitBroker(id, directory, address, rack.isEmpty() ? null : rack, levels));
    }
}
