package io.millrace.broker.transactions;

import io.millrace.broker.transactions.TransactionMarkerSender.MarkerPart;
import io.millrace.coordinator.transaction.TransactionMarkerWriter.Markers;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Converts transaction markers to WriteTxnMarkers requests, and the responses to errors by partition. */
final class WriteTxnMarkersRequests {
    private WriteTxnMarkersRequests() {}

    static WriteTxnMarkersRequestData request(List<MarkerPart> parts) {
        return new WriteTxnMarkersRequestData()
                .setMarkers(parts.stream().map(WriteTxnMarkersRequests::marker).toList());
    }

    private static WritableTxnMarker marker(MarkerPart part) {
        Markers markers = part.transaction().markers();
        WritableTxnMarker marker = new WritableTxnMarker()
                .setProducerId(markers.producer().id())
                .setProducerEpoch(markers.producer().epoch())
                .setCoordinatorEpoch(markers.coordinatorEpoch())
                .setTransactionResult(markers.commit())
                .setTransactionVersion((byte) markers.transactionVersion());
        part.partitions()
                .forEach((topic, indexes) -> marker.topics()
                        .add(new WritableTxnMarkerTopic().setName(topic).setPartitionIndexes(indexes)));
        return marker;
    }

    /**
     * Returns the partitions grouped by their error. Partitions that are missing in the response have
     * UNKNOWN_SERVER_ERROR.
     */
    static Map<Errors, SortedMap<String, List<Integer>>> results(
            MarkerPart part, WriteTxnMarkersResponseData response) {
        Map<String, Map<Integer, Errors>> errors = errors(part, response);
        Map<Errors, SortedMap<String, List<Integer>>> results = new EnumMap<>(Errors.class);
        part.partitions()
                .forEach((topic, indexes) -> indexes.forEach(index -> {
                    Errors error =
                            errors.getOrDefault(topic, Map.of()).getOrDefault(index, Errors.UNKNOWN_SERVER_ERROR);
                    results.computeIfAbsent(error, _ -> new TreeMap<>())
                            .computeIfAbsent(topic, _ -> new ArrayList<>())
                            .add(index);
                }));
        return results;
    }

    private static Map<String, Map<Integer, Errors>> errors(MarkerPart part, WriteTxnMarkersResponseData response) {
        long producerId = part.transaction().markers().producer().id();
        Map<String, Map<Integer, Errors>> errors = new HashMap<>();
        response.markers().stream()
                .filter(marker -> marker.producerId() == producerId)
                .flatMap(marker -> marker.topics().stream())
                .forEach(topic -> topic.partitions()
                        .forEach(partition -> errors.computeIfAbsent(topic.name(), _ -> new HashMap<>())
                                .put(partition.partitionIndex(), Errors.forCode(partition.errorCode()))));
        return errors;
    }
}
