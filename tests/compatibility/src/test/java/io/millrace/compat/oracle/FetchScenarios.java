package io.millrace.compat.oracle;

import static org.apache.kafka.common.protocol.ApiKeys.FETCH;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Fetch: offsets inside and outside the log, size limits, leader epochs and fetch sessions. */
final class FetchScenarios {
    private FetchScenarios() {}

    static List<Scenario> all() {
        var all = new ArrayList<Scenario>();
        all.addAll(requests());
        all.addAll(limits());
        all.addAll(epochs());
        all.addAll(sessions());
        return all;
    }

    private static Scenario scenario(String name, Scenario.Steps steps) {
        return Scenario.of(FETCH, name, steps);
    }

    /** Creates a topic whose partition 0 has three batches with the offsets 0-2, 3-4 and 5-9. Partition 1 is empty. */
    private static String topicWithRecords(Exchange e) throws IOException {
        var topic = e.createTopic("t", 2, Map.of());
        e.append(topic, 0, OracleBatches.plain(3));
        e.append(topic, 0, OracleBatches.compressed("lz4", 2));
        e.append(topic, 0, OracleBatches.plain(5));
        return topic;
    }

    private static List<Scenario> requests() {
        var all = new ArrayList<Scenario>();
        for (long offset : new long[] {0, 2, 4, 9, 10, 11, -1, -2, Long.MAX_VALUE}) {
            all.add(scenario("from offset " + offset, e -> {
                var topic = topicWithRecords(e);
                e.send(request(e, topic, partition(0, offset)));
            }));
        }
        all.add(scenario("below the log start offset", e -> {
            var topic = topicWithRecords(e);
            deleteBefore(e, topic, 4);
            e.send(request(e, topic, partition(0, 3)));
            e.send(request(e, topic, partition(0, 4)));
        }));
        all.add(scenario("empty partition", e -> {
            var topic = topicWithRecords(e);
            e.send(request(e, topic, partition(1, 0)));
        }));
        all.add(scenario("unknown partitions", e -> {
            var topic = topicWithRecords(e);
            e.send(request(e, topic, partition(2, 0)));
            e.send(request(e, topic, partition(-1, 0)));
        }));
        all.add(scenario("unknown topic", e -> e.send(request(e, e.name("none"), partition(0, 0)))));
        all.add(scenario("no topic name or id", e -> {
            e.send(emptyRequest().setTopics(List.of(new FetchTopic().setPartitions(List.of(partition(0, 0))))));
        }));
        all.add(scenario("one partition twice", e -> {
            var topic = topicWithRecords(e);
            e.send(request(e, topic, partition(0, 0), partition(0, 5)));
        }));
        all.add(scenario("valid and invalid partitions", e -> {
            var topic = topicWithRecords(e);
            e.send(request(e, topic, partition(0, 5), partition(1, 0), partition(2, 0), partition(1, 9)));
        }));
        all.add(scenario("read committed", e -> {
            var topic = topicWithRecords(e);
            e.send(request(e, topic, partition(0, 0)).setIsolationLevel((byte) 1));
        }));
        all.add(scenario("idempotent producer's batch", e -> {
            var topic = e.createTopic("t");
            e.append(topic, 0, OracleBatches.idempotentWithFixedTimes(123_456, 2));
            e.send(request(e, topic, partition(0, 0)));
        }));
        all.add(scenario("log append time", e -> {
            var topic = e.createTopic("t", 1, Map.of("message.timestamp.type", "LogAppendTime"));
            e.append(topic, 0, OracleBatches.plain(3));
            e.append(topic, 0, OracleBatches.compressed("zstd", 3));
            e.send(request(e, topic, partition(0, 0)));
        }));
        all.add(scenario("compression type of the topic", e -> {
            var topic = e.createTopic("t", 1, Map.of("compression.type", "gzip"));
            e.append(topic, 0, OracleBatches.plain(1));
            e.append(topic, 0, OracleBatches.compressed("gzip", 1));
            var response = (FetchResponseData) e.sendUnrecorded(FETCH, latestVersion(e, topic));
            e.record(
                    "records",
                    response.responses().getFirst().partitions().getFirst().highWatermark());
        }));
        all.add(scenario("no topics", e -> e.send(emptyRequest())));
        return all;
    }

    /** Returns a request for the latest version, which identifies topics by id. */
    private static FetchRequestData latestVersion(Exchange e, String topic) {
        return emptyRequest()
                .setTopics(List.of(new FetchTopic().setTopicId(e.id(topic)).setPartitions(List.of(partition(0, 0)))));
    }

    private static void deleteBefore(Exchange e, String topic, long offset) throws IOException {
        var partition = new DeleteRecordsRequestData.DeleteRecordsPartition()
                .setPartitionIndex(0)
                .setOffset(offset);
        var data =
                new DeleteRecordsRequestData.DeleteRecordsTopic().setName(topic).setPartitions(List.of(partition));
        e.sendUnrecorded(
                ApiKeys.DELETE_RECORDS,
                new DeleteRecordsRequestData().setTopics(List.of(data)).setTimeoutMs(30_000));
    }

    private static List<Scenario> limits() {
        return List.of(
                scenario("partition limit smaller than a batch", e -> {
                    var topic = topicWithRecords(e);
                    e.send(request(e, topic, partition(0, 0).setPartitionMaxBytes(50)));
                    e.send(request(e, topic, partition(0, 0).setPartitionMaxBytes(150)));
                }),
                scenario("limits of 0", e -> {
                    var topic = topicWithRecords(e);
                    e.send(request(e, topic, partition(0, 0).setPartitionMaxBytes(0)));
                    e.send(request(e, topic, partition(0, 0)).setMaxBytes(0));
                }),
                scenario("negative limits", e -> {
                    var topic = topicWithRecords(e);
                    e.send(request(e, topic, partition(0, 0).setPartitionMaxBytes(-1)));
                    e.send(request(e, topic, partition(0, 0)).setMaxBytes(-1));
                }),
                scenario("limit for all partitions", e -> {
                    var topic = topicWithRecords(e);
                    e.append(topic, 1, OracleBatches.plain(4));
                    e.send(request(e, topic, partition(0, 0), partition(1, 0)).setMaxBytes(60));
                    e.send(request(e, topic, partition(1, 0), partition(0, 0)).setMaxBytes(300));
                }),
                scenario("batches larger than the limits", e -> {
                    var topic = topicWithRecords(e);
                    e.append(topic, 1, OracleBatches.plain(5));
                    var first = partition(0, 0).setPartitionMaxBytes(20);
                    e.send(request(e, topic, first, partition(1, 0).setPartitionMaxBytes(20)));
                    e.send(request(e, topic, partition(0, 5), partition(1, 0)).setMaxBytes(150));
                }),
                scenario("fewer bytes than the minimum after the wait", e -> {
                    var topic = topicWithRecords(e);
                    e.send(request(e, topic, partition(0, 5))
                            .setMinBytes(1_000_000)
                            .setMaxWaitMs(20));
                }),
                scenario("no new records and a partition error", e -> {
                    var topic = topicWithRecords(e);
                    e.send(request(e, topic, partition(0, 10), partition(9, 0))
                            .setMinBytes(1)
                            .setMaxWaitMs(50));
                }));
    }

    private static List<Scenario> epochs() {
        return List.of(
                scenario("current leader epoch", e -> {
                            var topic = topicWithRecords(e);
                            e.send(request(e, topic, partition(0, 0).setCurrentLeaderEpoch(0)));
                        })
                        .since(9),
                scenario("future leader epoch", e -> {
                            var topic = topicWithRecords(e);
                            e.send(request(e, topic, partition(0, 0).setCurrentLeaderEpoch(3)));
                        })
                        .since(9),
                scenario("existing last fetched epoch", e -> {
                            var topic = topicWithRecords(e);
                            e.send(request(e, topic, partition(0, 5).setLastFetchedEpoch(0)));
                        })
                        .since(12),
                scenario("unknown last fetched epoch", e -> {
                            var topic = topicWithRecords(e);
                            e.send(request(e, topic, partition(0, 5).setLastFetchedEpoch(4)));
                        })
                        .since(12),
                scenario("last fetched epoch with an offset after the end", e -> {
                            var topic = topicWithRecords(e);
                            e.send(request(e, topic, partition(0, 15).setLastFetchedEpoch(0)));
                        })
                        .since(12));
    }

    private static List<Scenario> sessions() {
        return List.of(
                scenario("session: full, then incremental", e -> {
                            var topic = topicWithRecords(e);
                            int id = openSession(e, topic);
                            e.send(incremental(id, 1));
                            e.append(topic, 1, OracleBatches.plain(2));
                            e.send(incremental(id, 2));
                            e.send(incremental(id, 3).setTopics(topics(e, topic, partition(1, 2))));
                        })
                        .since(7),
                scenario("session: forgotten partition", e -> {
                            var topic = topicWithRecords(e);
                            int id = openSession(e, topic);
                            e.send(incremental(id, 1).setForgottenTopicsData(List.of(forgotten(e, topic))));
                            e.append(topic, 1, OracleBatches.plain(2));
                            e.send(incremental(id, 2));
                        })
                        .since(7),
                scenario("session: wrong epoch", e -> {
                            var topic = topicWithRecords(e);
                            int id = openSession(e, topic);
                            e.send(incremental(id, 5));
                            e.send(incremental(id, 1));
                        })
                        .since(7),
                scenario("session: unknown id", e -> e.send(incremental(123_456, 1)))
                        .since(7),
                scenario("session: closed", e -> {
                            var topic = topicWithRecords(e);
                            int id = openSession(e, topic);
                            e.send(incremental(id, -1));
                            e.send(incremental(id, 1));
                        })
                        .since(7),
                scenario("session: repeated errors", e -> {
                            var topic = topicWithRecords(e);
                            var opened = request(e, topic, partition(0, 0), partition(5, 0))
                                    .setSessionEpoch(0);
                            int id = ((FetchResponseData) e.send(opened)).sessionId();
                            e.send(incremental(id, 1));
                            e.send(incremental(id, 2));
                        })
                        .since(7),
                scenario("session: opened without partitions", e -> {
                            e.send(emptyRequest().setSessionEpoch(0));
                        })
                        .since(7));
    }

    private static int openSession(Exchange e, String topic) throws IOException {
        var request = request(e, topic, partition(0, 10), partition(1, 0)).setSessionEpoch(0);
        return ((FetchResponseData) e.send(request)).sessionId();
    }

    private static FetchRequestData incremental(int session, int epoch) {
        return emptyRequest().setSessionId(session).setSessionEpoch(epoch);
    }

    private static ForgottenTopic forgotten(Exchange e, String topic) {
        var forgotten = new ForgottenTopic().setPartitions(List.of(1));
        return e.atLeast(13) ? forgotten.setTopicId(e.id(topic)) : forgotten.setTopic(topic);
    }

    private static FetchRequestData request(Exchange e, String topic, FetchPartition... partitions) {
        return emptyRequest().setTopics(topics(e, topic, partitions));
    }

    private static List<FetchTopic> topics(Exchange e, String topic, FetchPartition... partitions) {
        var data = new FetchTopic().setPartitions(List.of(partitions));
        if (e.atLeast(13)) {
            data.setTopicId(e.idOrUnknown(topic));
        } else {
            data.setTopic(topic);
        }
        return List.of(data);
    }

    private static FetchRequestData emptyRequest() {
        return new FetchRequestData().setMaxWaitMs(0).setMinBytes(0).setSessionEpoch(-1);
    }

    private static FetchPartition partition(int index, long offset) {
        return new FetchPartition().setPartition(index).setFetchOffset(offset).setPartitionMaxBytes(1_000_000);
    }
}
