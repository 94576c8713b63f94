package io.millrace.metadata.codec;

import io.millrace.metadata.load.LoadReport;
import io.millrace.metadata.load.LoadReport.Directory;
import io.millrace.metadata.load.LoadReport.PartitionId;
import io.millrace.metadata.load.LoadReport.Replica;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The fields of a load report, in the notation of {@link CommandFormatV1}.
 *
 * <pre>
 * report    = brokerId int32, brokerEpoch int64, measuredMs int64, [directory], [replica]
 * directory = fileSystem uuid, totalBytes int64, usableBytes int64, cordoned int8
 * replica   = topicId uuid, partition int32, directory int32, bytes int64, bytesInPerSecond int64, bytesOutPerSecond int64
 * </pre>
 */
final class LoadReportFields {
    private static final int DIRECTORY_BYTES = 16 + 8 + 8 + 1;

    private LoadReportFields() {}

    static MetadataWriter write(MetadataWriter out, LoadReport report) {
        return out.int32(report.brokerId())
                .int64(report.brokerEpoch())
                .int64(report.measuredMs())
                .list(
                        report.directories(),
                        directory -> out.uuid(directory.fileSystem())
                                .int64(directory.totalBytes())
                                .int64(directory.usableBytes())
                                .bool(directory.cordoned()))
                .list(
                        report.replicas().entrySet(),
                        replica -> out.uuid(replica.getKey().topicId())
                                .int32(replica.getKey().partition())
                                .int32(replica.getValue().directory())
                                .int64(replica.getValue().bytes())
                                .int64(replica.getValue().bytesInPerSecond())
                                .int64(replica.getValue().bytesOutPerSecond()));
    }

    static LoadReport read(MetadataReader in) {
        int brokerId = in.int32();
        long brokerEpoch = in.int64();
        long measuredMs = in.int64();
        List<Directory> directories =
                in.list(DIRECTORY_BYTES, () -> new Directory(in.uuid(), in.int64(), in.int64(), in.bool()));
        int count = in.int32();
        if (count < 0 || count > LoadReport.MAX_REPLICAS) {
            throw new MetadataFormatException("The load report of broker " + brokerId + " has " + count + " replicas");
        }
        Map<PartitionId, Replica> replicas = HashMap.newHashMap(count);
        for (int i = 0; i < count; i++) {
            PartitionId id = new PartitionId(in.uuid(), in.int32());
            Replica replica = new Replica(in.int32(), in.int64(), in.int64(), in.int64());
            if (replica.directory() < Replica.UNKNOWN_DIRECTORY || replica.directory() >= directories.size()) {
                throw new MetadataFormatException("The load report of broker " + brokerId + " names log directory "
                        + replica.directory() + " of " + directories.size());
            }
            replicas.put(id, replica);
        }
        return new LoadReport(brokerId, brokerEpoch, measuredMs, directories, replicas);
    }
}
