package io.millrace.broker.console;

import io.millrace.broker.lag.Await;
import io.millrace.storage.LogStore.Directory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Space that the logs of the cluster use.
 *
 * @param topics bytes of each topic, all replicas together
 */
record LogDirUsage(List<Dir> directories, Map<String, Long> topics) {
    private static final Logger LOG = LoggerFactory.getLogger(LogDirUsage.class);
    private static final short FIRST_VERSION_WITH_VOLUME_SIZE = 4;

    /** @param totalBytes size of the volume, -1 if unknown */
    record Dir(int broker, String path, boolean online, boolean full, long totalBytes, long usableBytes) {}

    /** Asks all running brokers. Brokers that do not answer are missing. */
    static LogDirUsage read(ConsoleView view) {
        List<Dir> directories = new ArrayList<>();
        Map<String, Long> topics = new HashMap<>();
        for (int broker : view.runningBrokers()) {
            if (broker == view.brokerId()) {
                view.logs().directories().forEach(local -> {
                    directories.add(directory(broker, local));
                    local.logs().forEach((partition, size) -> topics.merge(partition.topic(), size.bytes(), Long::sum));
                });
            } else {
                addRemote(view, broker, directories, topics);
            }
        }
        return new LogDirUsage(directories, topics);
    }

    private static Dir directory(int broker, Directory local) {
        return new Dir(
                broker, local.path().toString(), local.online(), local.full(), local.totalBytes(), local.usableBytes());
    }

    private static void addRemote(ConsoleView view, int broker, List<Dir> directories, Map<String, Long> topics) {
        try {
            DescribeLogDirsResponseData response = Await.response(view.requests()
                    .send(
                            broker,
                            ApiKeys.DESCRIBE_LOG_DIRS,
                            FIRST_VERSION_WITH_VOLUME_SIZE,
                            new DescribeLogDirsRequestData().setTopics(null),
                            new DescribeLogDirsResponseData()));
            response.results().forEach(dir -> {
                directories.add(new Dir(
                        broker, dir.logDir(), dir.errorCode() == 0, false, dir.totalBytes(), dir.usableBytes()));
                dir.topics()
                        .forEach(topic -> topic.partitions()
                                .forEach(
                                        partition -> topics.merge(topic.name(), partition.partitionSize(), Long::sum)));
            });
        } catch (IOException e) {
            LOG.debug("Broker {} does not describe its log directories", broker, e);
        }
    }
}
