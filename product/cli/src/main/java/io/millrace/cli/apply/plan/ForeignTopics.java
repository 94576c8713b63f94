package io.millrace.cli.apply.plan;

import java.util.regex.Pattern;

/** Recognises by their names the topics that brokers, Kafka Connect, MirrorMaker, registries and Kafka Streams create for themselves. */
public final class ForeignTopics {
    private static final Pattern NAMES = Pattern.compile(
            "__.*|_schemas|connect-(configs|offsets|status)|_confluent.*|mm2-.*\\.internal|.*\\.checkpoints\\.internal"
                    + "|.+-.+-(changelog|repartition)|.+-subscription-(registration|response)-(\\d+-)?topic");

    private ForeignTopics() {}

    /** Such a topic is neither exported nor pruned. */
    public static boolean contains(String topic) {
        return NAMES.matcher(topic).matches();
    }
}
