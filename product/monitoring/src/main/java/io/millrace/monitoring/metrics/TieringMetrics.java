package io.millrace.monitoring.metrics;

import io.millrace.api.report.TieredRow;
import io.millrace.insight.tiering.BrokerTiering;
import io.millrace.insight.tiering.TieringSources;
import io.millrace.metadata.remote.RestorePoints.KeptPoint;
import io.millrace.remote.cluster.CountingStore.Requests;
import io.millrace.remote.read.ReadStatus;
import io.millrace.remote.restore.RestorePointStatus;
import io.millrace.remote.upload.UploadStatus;
import io.millrace.remote.verify.ObjectLoss;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** The metrics of tiered storage. A broker without an object store has none. */
record TieringMetrics(BrokerTiering tiering) implements MetricsSource {
    private static final String LED = ", in the partitions of a topic that this broker leads.";

    @Override
    public void addTo(MetricFamilies metrics) {
        tiering.sources().ifPresent(sources -> {
            addTopics(metrics, tiering.ledPartitions());
            metrics.gauge(
                            "millrace_remote_losses",
                            "Ranges of records, and the latest restore point, with missing or damaged objects that were not uploaded again.")
                    .sample(tiering.losses().stream().filter(ObjectLoss::needed).count());
            addRequests(metrics, sources.store().requests());
            metrics.counter(
                            "millrace_bucket_transport_failures_total",
                            "Uploads and downloads of replication that have failed or were too slow. Each makes records go directly for a while.")
                    .sample(sources.transport().failures());
            addUploads(metrics, sources.uploads().get());
            addReads(metrics, tiering.replicas().reads().status());
            addRestorePoints(metrics, sources);
        });
    }

    private static void addTopics(MetricFamilies metrics, List<TieredRow> rows) {
        metrics.gauge("millrace_remote_size_bytes", "Records in the object store" + LED);
        addByTopic(metrics, rows, TieredRow::remoteBytes);
        metrics.gauge("millrace_remote_inherited_bytes", "Remote records in objects of an earlier cluster" + LED);
        addByTopic(metrics, rows, TieredRow::inheritedBytes);
        metrics.gauge("millrace_remote_segments", "Segments in the object store" + LED);
        addByTopic(metrics, rows, TieredRow::remoteSegments);
        metrics.gauge("millrace_remote_upload_lag_bytes", "Closed segments that are not uploaded" + LED);
        addByTopic(metrics, rows, row -> Math.max(0, row.uploadLagBytes()));
        metrics.gauge("millrace_remote_failing_partitions", "Partitions whose last upload or deletion has failed.")
                .sample(rows.stream()
                        .filter(row -> !row.uploadError().isEmpty())
                        .count());
    }

    private static void addByTopic(MetricFamilies metrics, List<TieredRow> rows, ToLongFunction<TieredRow> value) {
        TopTopics.add(
                metrics, rows.stream().collect(Collectors.groupingBy(TieredRow::topic, Collectors.summingLong(value))));
    }

    private static void addRequests(MetricFamilies metrics, List<Requests> requests) {
        metrics.counter("millrace_remote_requests_total", "Requests to the object store, without immediate retries.");
        requests.forEach(each -> metrics.sample("kind", each.kind(), each.count()));
        metrics.counter("millrace_remote_request_errors_total", "Requests to the object store that have failed.");
        requests.forEach(each -> metrics.sample("kind", each.kind(), each.errors()));
    }

    private static void addUploads(MetricFamilies metrics, UploadStatus uploads) {
        metrics.counter("millrace_remote_uploaded_bytes_total", "Bytes of uploaded segments.")
                .sample(uploads.uploadedBytes());
        metrics.counter("millrace_remote_upload_errors_total", "Uploads of segments that have failed.")
                .sample(uploads.uploadErrors());
        metrics.counter("millrace_remote_upload_throttle_ms_total", "Time that uploads have waited for their quota.")
                .sample(uploads.throttledMs());
        metrics.counter("millrace_remote_deleted_objects_total", "Unused objects that were deleted.")
                .sample(uploads.deletedObjects());
        metrics.counter("millrace_remote_delete_errors_total", "Deletions of unused objects that have failed.")
                .sample(uploads.deleteErrors());
    }

    private static void addReads(MetricFamilies metrics, ReadStatus reads) {
        metrics.counter("millrace_remote_downloaded_bytes_total", "Bytes of records that were downloaded for clients.")
                .sample(reads.downloadedBytes());
        metrics.counter("millrace_remote_read_errors_total", "Reads and searches of remote records that have failed.")
                .sample(reads.failures());
        metrics.gauge("millrace_remote_cache_bytes", "Downloaded records on this broker's disks.")
                .sample(reads.cachedBytes());
    }

    private static void addRestorePoints(MetricFamilies metrics, TieringSources sources) {
        Optional<RestorePointStatus> status = sources.restorePoints().get();
        Optional<KeptPoint> latest = status.flatMap(RestorePointStatus::latest);
        metrics.gauge("millrace_restore_point_timestamp_seconds", "Time of the latest restore point; 0 without one.")
                .sample(latest.map(KeptPoint::timeMs).orElse(0L) / 1_000);
        metrics.gauge("millrace_restore_point_complete", "1 if the latest restore point has all that it should have.")
                .sample(latest.filter(KeptPoint::complete).isPresent() ? 1 : 0);
        metrics.gauge(
                        "millrace_restore_point_failing",
                        "1 if this broker's last attempt gave no complete restore point, or the store has an unknown history.")
                .sample(
                        status.flatMap(each -> each.lastError().or(each::unknownHistory))
                                        .isPresent()
                                ? 1
                                : 0);
        metrics.gauge("millrace_restore_point_interval_seconds", "Time between two restore points; 0 if they are off.")
                .sample(sources.settings().get().restorePointIntervalMs() / 1e3);
        metrics.counter("millrace_restore_point_uploaded_bytes_total", "Bytes that were uploaded for restore points.")
                .sample(status.map(RestorePointStatus::uploadedBytes).orElse(0L));
        metrics.counter("millrace_restore_point_errors_total", "Attempts that have given no restore point.")
                .sample(status.map(RestorePointStatus::failures).orElse(0L));
    }
}
