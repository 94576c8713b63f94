package io.millrace.compat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A broker that the tests can start: Millrace as users start it, or Apache Kafka as the reference. */
interface BrokerProgram {
    String LOG_DIRS = "log.dirs";

    /** A command line option among the settings: the address of a broker whose cluster to join. */
    String JOIN = "--join";

    /**
     * A system property among the settings: the highest feature level that the program supports, to simulate an old
     * version.
     */
    String FEATURE_LEVEL = "millrace.feature.level";

    /** A setting with the path of the launcher, to run another build of Millrace. */
    String LAUNCHER = "launcher";

    /** The address that the broker listens on. */
    record Address(String host, int port) {
        @Override
        public String toString() {
            return host + ":" + port;
        }
    }

    /** Writes the files that the program needs before it starts with this data directory. */
    void prepare(Path home, int port, Map<String, String> settings) throws IOException;

    /** Returns the command that runs the broker in the foreground. */
    List<String> command(Path home, Address address, Map<String, String> settings);

    /** Matches the line that the program logs when it accepts requests. */
    Pattern readyLine(Address address);

    /** Match log lines that no client request may cause, such as stack traces. */
    List<Pattern> forbiddenLines();

    /** Returns the log directories below the broker's folder, separated by commas. Without a setting there is one. */
    static String logDirs(Path home, Map<String, String> settings) {
        return Arrays.stream(settings.getOrDefault(LOG_DIRS, "data").split(","))
                .map(name -> home.resolve(name).toString())
                .collect(Collectors.joining(","));
    }

    /**
     * Returns the program that the system property {@code compat.target} selects: {@code millrace} or {@code kafka}.
     */
    static BrokerProgram underTest() {
        return targetIsKafka() ? new ApacheKafkaProgram() : new MillraceProgram();
    }

    static boolean targetIsKafka() {
        return System.getProperty("compat.target", "millrace").equals("kafka");
    }
}
