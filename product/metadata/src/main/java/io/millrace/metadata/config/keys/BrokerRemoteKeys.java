package io.millrace.metadata.config.keys;

import static io.millrace.metadata.config.keys.ConfigKey.broker;
import static org.apache.kafka.common.config.ConfigDef.Type.BOOLEAN;
import static org.apache.kafka.common.config.ConfigDef.Type.INT;
import static org.apache.kafka.common.config.ConfigDef.Type.LONG;
import static org.apache.kafka.common.config.ConfigDef.Type.STRING;

import java.net.URL;
import java.util.List;
import java.util.Optional;

/** Broker keys for tiered storage. Those that choose the object store are read-only, so that no client can redirect records. */
public final class BrokerRemoteKeys {
    public static final String URL = "remote.storage.url";
    public static final String S3_ENDPOINT = "remote.storage.s3.endpoint";
    public static final String S3_REGION = "remote.storage.s3.region";
    public static final String S3_PATH_STYLE = "remote.storage.s3.path.style";
    public static final String SYSTEM_ENABLE = "remote.log.storage.system.enable";
    public static final String TASK_INTERVAL_MS = "remote.log.manager.task.interval.ms";
    public static final String COPY_BYTES_PER_SECOND = "remote.log.manager.copy.max.bytes.per.second";
    public static final String COPIER_THREADS = "remote.log.manager.copier.thread.pool.size";
    public static final String DELETE_DELAY_MS = "remote.storage.delete.delay.ms";
    public static final String RESTORE_POINT_INTERVAL_MS = "remote.storage.restore.point.interval.ms";
    public static final String RESTORE_POINT_RETENTION_MS = "remote.storage.restore.point.retention.ms";
    public static final String DISCARD_HISTORY = "remote.storage.discard.history";
    public static final String VERIFY_DOWNLOADS = "remote.storage.verify.downloads";
    public static final String FETCH_BYTES_PER_SECOND = "remote.log.manager.fetch.max.bytes.per.second";
    public static final String READER_THREADS = "remote.log.reader.threads";
    public static final String FETCH_MAX_WAIT_MS = "remote.fetch.max.wait.ms";
    public static final String LIST_OFFSETS_TIMEOUT_MS = "remote.list.offsets.request.timeout.ms";
    public static final String CACHE_BYTES = "remote.storage.cache.bytes";

    private static final String UNLIMITED = Long.toString(Long.MAX_VALUE);

    private BrokerRemoteKeys() {}

    /** Returns the URL of the object store without slashes at its end. An empty value means none. */
    public static Optional<String> url(ConfigValues values) {
        return values.find(URL)
                .map(url -> url.toString().replaceFirst("/+$", ""))
                .filter(url -> !url.isEmpty());
    }

    static List<ConfigKey> store() {
        return List.of(
                broker(URL, STRING, null, new ValidValues.StoreUrl())
                        .doc("Object store for tiered storage and restore points. Set the same value on all brokers;"
                                + " a directory must be shared by all of them."),
                broker(S3_ENDPOINT, STRING, null, new ValidValues.StoreEndpoint())
                        .doc("Address of the S3 server. Set it for a store other than Amazon S3, such as MinIO."),
                broker(S3_REGION, STRING, null, ValidValues.any())
                        .doc("Region of the S3 bucket. Without it, the region comes from the AWS environment, or is"
                                + " us-east-1 if remote.storage.s3.endpoint is set."),
                broker(S3_PATH_STYLE, BOOLEAN, null, ValidValues.any())
                        .doc("Whether S3 requests name the bucket in the path instead of the host name. Without it,"
                                + " they do so if remote.storage.s3.endpoint is set."),
                broker(SYSTEM_ENABLE, BOOLEAN, "false", ValidValues.any())
                        .doc("Tells Kafka's tools whether the broker has tiered storage. Leave it out: it is true if"
                                + " remote.storage.url is set, and does nothing without that key."));
    }

    static List<ConfigKey> uploads() {
        return List.of(
                broker(TASK_INTERVAL_MS, LONG, "30000", ValidValues.atLeast(1))
                        .doc("Time in milliseconds between two checks for segments to upload to tiered storage or to"
                                + " delete there. Lower it to upload sooner."),
                broker(COPY_BYTES_PER_SECOND, LONG, UNLIMITED, ValidValues.atLeast(1))
                        .doc("Maximum rate in bytes per second at which a broker uploads segments and restore points."
                                + " Set it before you enable tiered storage for a large topic.")
                        .clusterWide(),
                broker(COPIER_THREADS, INT, "10", ValidValues.atLeast(1))
                        .doc("Maximum number of segments that a broker uploads to tiered storage at the same time."
                                + " Raise it if uploads fall behind.")
                        .clusterWide(),
                broker(DELETE_DELAY_MS, LONG, "3600000", ValidValues.atLeast(0))
                        .doc("Minimum time in milliseconds that an object stays in tiered storage after the cluster"
                                + " has stopped using it. Lower it to free the space sooner.")
                        .clusterWide(),
                broker(RESTORE_POINT_INTERVAL_MS, LONG, "300000", ValidValues.atLeast(0))
                        .doc("Time in milliseconds between two restore points in tiered storage; 0 turns them off."
                                + " Lower it to lose fewer records if all brokers are lost.")
                        .clusterWide(),
                broker(RESTORE_POINT_RETENTION_MS, LONG, "86400000", ValidValues.atLeast(0))
                        .doc("Time in milliseconds for which older restore points are kept, thinned out to about 30;"
                                + " 0 keeps the last three. Lower it to free the space of expired records sooner.")
                        .clusterWide(),
                broker(VERIFY_DOWNLOADS, BOOLEAN, null, ValidValues.any())
                        .doc(
                                "Whether brokers download remote segments to compare their checksums, before an eviction and"
                                        + " in the background. If unset, they do except with Amazon S3. Turn it off if"
                                        + " downloads cost money and the store checks its data itself.")
                        .clusterWide(),
                broker(DISCARD_HISTORY, STRING, null, ValidValues.any())
                        .doc(
                                "Id of an unknown history in tiered storage that the cluster may delete, or of a moved cluster"
                                        + " whose original is gone. Set it to the id that 'millrace doctor' names, once nothing needs the"
                                        + " other cluster's objects.")
                        .clusterWide());
    }

    static List<ConfigKey> reads() {
        return List.of(
                broker(FETCH_BYTES_PER_SECOND, LONG, UNLIMITED, ValidValues.atLeast(1))
                        .doc("Maximum rate in bytes per second at which a broker reads from tiered storage. Set it if"
                                + " consumers of old records fill the network.")
                        .clusterWide(),
                broker(READER_THREADS, INT, "10", ValidValues.atLeast(1))
                        .doc("Maximum number of downloads from tiered storage that a broker runs at the same time."
                                + " Raise it to read faster from a store with high latency.")
                        .clusterWide(),
                broker(FETCH_MAX_WAIT_MS, INT, "500", ValidValues.atLeast(1))
                        .doc("Time in milliseconds that a fetch without records waits for a download from tiered"
                                + " storage, if its own limit is shorter. The download continues for the next fetch.")
                        .clusterWide(),
                broker(LIST_OFFSETS_TIMEOUT_MS, LONG, "30000", ValidValues.atLeast(1))
                        .doc("Maximum time in milliseconds for a search by time in tiered storage, unless the request"
                                + " has its own limit. Raise it for a slow store.")
                        .clusterWide(),
                broker(CACHE_BYTES, LONG, "1073741824", ValidValues.atLeast(1 << 20))
                        .doc("Maximum disk space in bytes for records that a broker has downloaded from tiered"
                                + " storage. Raise it if many consumers read old records at the same time.")
                        .clusterWide());
    }
}
