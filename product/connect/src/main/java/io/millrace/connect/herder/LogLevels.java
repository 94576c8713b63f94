package io.millrace.connect.herder;

import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.runtime.rest.entities.LoggerLevel;

/** The levels of this process's loggers. Kafka Connect itself can change only those of Log4j. Safe for any thread. */
public interface LogLevels {
    List<String> NAMES = List.of("OFF", "FATAL", "ERROR", "WARN", "INFO", "DEBUG", "TRACE", "ALL");

    /** By the names of the loggers, of which the topmost is {@code root}. */
    Map<String, LoggerLevel> all();

    /**
     * Changes a logger and all below it, and returns their names.
     *
     * @param level one of {@link #NAMES}
     */
    List<String> set(String logger, String level);
}
