package org.apache.kafka.common.utils;

import org.jspecify.annotations.NullMarked;

/** Answers the plug-ins that were built for Kafka 4.3 or older, such as MirrorMaker's. They take their version from here, and 4.4 has moved the class. */
@NullMarked
public final class AppInfoParser {
    private AppInfoParser() {}

    public static String getVersion() {
        return org.apache.kafka.common.utils.internals.AppInfoParser.getVersion();
    }
}
