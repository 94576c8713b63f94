package io.millrace.compat.conversation;

import java.io.IOException;
import java.util.List;
import java.util.TreeMap;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/** Deletes the start of each partition, as retention would. The last record stays: otherwise a broker rolls a segment at a time of its choice. */
record DeleteRecords(int percent) implements Step {
    @Override
    public void perform(Run run, String clientId) throws IOException {
        var topic = new DeleteRecordsTopic().setName(run.topic());
        // Open transactions stay too, or the last stable offsets could differ. The manual lists that.
        List<Long> ends = run.offsets(ListOffsetsRequest.LATEST_TIMESTAMP, IsolationLevel.READ_COMMITTED.id());
        for (int index = 0; index < ends.size(); index++) {
            topic.partitions()
                    .add(new DeleteRecordsPartition()
                            .setPartitionIndex(index)
                            .setOffset(Math.max(0, ends.get(index) - 1) * percent / 100));
        }
        var request = new DeleteRecordsRequestData().setTopics(List.of(topic)).setTimeoutMs(60_000);
        var response = (DeleteRecordsResponseData) run.ask(ApiKeys.DELETE_RECORDS, (short) 2, request);
        var results = new TreeMap<Integer, String>();
        for (var result : response.topics().iterator().next().partitions()) {
            results.put(
                    result.partitionIndex(), Errors.forCode(result.errorCode()).name() + " " + result.lowWatermark());
        }
        run.transcript().add("deleted " + results);
    }
}
