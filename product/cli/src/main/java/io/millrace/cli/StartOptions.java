package io.millrace.cli;

import io.millrace.cli.command.CliException;
import io.millrace.server.logging.ConsoleLogging;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.ListIterator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The options of {@code millrace start}. They are parsed without picocli: its class files are too old for the AOT cache, and loading them
 * would take a third of the broker's startup time.
 *
 * @param configFile of {@code --config}
 * @param topicFiles of {@code --topics}
 * @param settings configuration keys from {@code --set}, and from options that stand for a key. The last value of a key counts
 * @param warnings one line for each key that was set to different values
 * @param logLevel of Millrace's own loggers
 */
record StartOptions(
        Optional<Path> configFile,
        List<Path> topicFiles,
        Map<String, String> settings,
        String logLevel,
        boolean container,
        boolean help,
        List<String> warnings) {
    private static final Set<String> NOT_REPEATABLE = Set.of("--data", "--join-key-file", "--config", "--log-level");

    static final String HELP = """
        Run a broker until SIGTERM or Ctrl-C.

        Usage: millrace start [OPTIONS]

        Options:
          --data DIR[,DIR...]   Data directories, created if missing. Default: ./data.
          --listen HOST:PORT    Address for clients. Port 0 takes any free port.
                                Default: 127.0.0.1:9092. For TLS use SSL://HOST:PORT,
                                for TLS and passwords SASL_SSL://HOST:PORT.
                                May be repeated for more listeners.
          --join HOST:PORT,...  Join the cluster of these brokers. A single broker
                                becomes a cluster, with its data, when another joins it.
          --join-key-file FILE  Key of the cluster to join, required over TLS: a copy of
                                meta/cluster.key from one of its brokers. Without TLS,
                                clusters with ACLs require a copy of meta/broker.key.
          --config FILE         Read configuration keys from a file, one KEY=VALUE per
                                line. The server.properties of Apache Kafka works, too.
          --set KEY=VALUE       Set a configuration key. May be repeated.
          --topics FILE         Create the missing topics of this file or directory, in
                                the format of 'millrace apply'. May be repeated.
          --insecure            Allow clients on other machines without TLS and
                                authentication.
          --container           Use the defaults of the container image, and read the
                                KAFKA_ variables of Apache Kafka's image.
          --log-level LEVEL     Log level on stderr: error, warn, info, debug or trace.
                                Default: info.
          -h, --help            Show this help.

        Options override environment variables, which override the file. The variable
        for a key has the prefix MILLRACE_: num.partitions is MILLRACE_NUM_PARTITIONS.

        The broker prints one line to stdout when it is ready for clients, and a second
        one with the address of its web console.

        Examples:
          millrace start
          millrace start --data /srv/millrace --listen 127.0.0.1:19092
          millrace start --data b --listen 127.0.0.1:9093 --join 127.0.0.1:9092
          millrace start --set num.partitions=6 --set log.retention.hours=24

        Exit codes:
          0  stopped by a signal
          1  the broker could not start, or it failed
          2  invalid option or configuration
          4  a file of --topics does not exist
        """;

    StartOptions {
        settings = Map.copyOf(settings);
        topicFiles = List.copyOf(topicFiles);
        warnings = List.copyOf(warnings);
    }

    /** @throws CliException for an invalid option */
    static StartOptions parse(List<String> arguments) {
        Optional<Path> configFile = Optional.empty();
        List<Path> topicFiles = new ArrayList<>();
        Map<String, String> settings = new LinkedHashMap<>();
        String logLevel = "INFO";
        boolean container = false;
        boolean help = false;
        Set<String> seen = new HashSet<>();
        List<String> warnings = new ArrayList<>();
        ListIterator<String> rest = new ArrayList<>(arguments).listIterator();
        while (rest.hasNext()) {
            String argument = rest.next();
            String option = splitAtEqualsSign(argument, rest);
            if (!seen.add(option) && NOT_REPEATABLE.contains(option)) {
                throw usageError(option + " is given twice");
            }
            switch (option) {
                case "--data" -> settings.put("data.dir", value(option, rest));
                case "--listen" -> settings.merge("listen", value(option, rest), StartOptions::append);
                case "--join" -> settings.merge("join", value(option, rest), StartOptions::append);
                case "--join-key-file" -> settings.put("join.key.file", value(option, rest));
                case "--config" -> configFile = Optional.of(Path.of(value(option, rest)));
                case "--topics" -> topicFiles.add(Path.of(value(option, rest)));
                case "--set" -> set(value(option, rest), settings, warnings);
                case "--insecure" -> settings.put("insecure", "true");
                case "--container" -> container = true;
                case "--log-level" -> logLevel = logLevel(value(option, rest));
                case "-h", "--help" -> help = true;
                default -> throw usageError("Unknown option '" + argument + "'");
            }
        }
        return new StartOptions(configFile, topicFiles, settings, logLevel, container, help, warnings);
    }

    private static String append(String list, String value) {
        return list + ',' + value;
    }

    /** Returns the option's name. The value of {@code --option=value} becomes the next argument in {@code rest}. */
    private static String splitAtEqualsSign(String argument, ListIterator<String> rest) {
        int equalsSign = argument.startsWith("--") ? argument.indexOf('=') : -1;
        if (equalsSign < 0) {
            return argument;
        }
        rest.remove();
        rest.add(argument.substring(equalsSign + 1));
        rest.previous();
        return argument.substring(0, equalsSign);
    }

    private static String value(String option, ListIterator<String> rest) {
        if (!rest.hasNext()) {
            throw usageError(option + " requires a value");
        }
        return rest.next();
    }

    private static void set(String setting, Map<String, String> settings, List<String> warnings) {
        int equalsSign = setting.indexOf('=');
        if (equalsSign < 1) {
            throw usageError("--set requires KEY=VALUE, not '" + setting + "'");
        }
        String key = setting.substring(0, equalsSign).strip();
        String value = setting.substring(equalsSign + 1).strip();
        String previous = settings.put(key, value);
        if (previous != null && !previous.equals(value)) {
            warnings.add("--set sets " + key + " more than once. The last value is used.");
        }
    }

    private static String logLevel(String name) {
        return ConsoleLogging.parseLevel(name)
                .orElseThrow(
                        () -> usageError("--log-level must be error, warn, info, debug or trace, not '" + name + "'"));
    }

    private static CliException usageError(String message) {
        return CliException.usage(message + ". See 'millrace start --help'.");
    }
}
