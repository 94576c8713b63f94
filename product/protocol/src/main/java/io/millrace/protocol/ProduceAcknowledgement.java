package io.millrace.protocol;

import java.util.List;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;

/** The response to a produce request without errors. Unlike the generated class, it needs no hash table for its topics. */
public final class ProduceAcknowledgement implements HandCodedMessage {
    private final List<TopicProduceResponse> topics;
    private int throttleTimeMs;

    public ProduceAcknowledgement(List<TopicProduceResponse> topics) {
        this.topics = topics;
    }

    List<TopicProduceResponse> topics() {
        return topics;
    }

    int throttleTimeMs() {
        return throttleTimeMs;
    }

    /** Found by its name, as in the generated classes. */
    public void setThrottleTimeMs(int throttleTimeMs) {
        this.throttleTimeMs = throttleTimeMs;
    }

    @Override
    public ProduceResponseData toGenerated() {
        var response = new ProduceResponseData().setThrottleTimeMs(throttleTimeMs);
        for (TopicProduceResponse topic : topics) {
            // A copy, because a topic can be in only one of Kafka's collections.
            response.responses()
                    .add(new TopicProduceResponse()
                            .setName(topic.name())
                            .setTopicId(topic.topicId())
                            .setPartitionResponses(topic.partitionResponses()));
        }
        return response;
    }
}
