package org.apache.kafka.common.utils;

import org.jspecify.annotations.NullMarked;

/** Gives MirrorMaker's connectors their version in the workers that tests run in this JVM. Its class path lacks the jar of Kafka 4.3. */
@NullMarked
public final class AppInfoParser {
    private AppInfoParser() {}

    public static String getVersion() {
        return org.apache.kafka.common.utils.internals.AppInfoParser.getVersion();
    }
}
