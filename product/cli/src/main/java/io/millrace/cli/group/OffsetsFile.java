package io.millrace.cli.group;

import io.millrace.cli.command.CliException;
import io.millrace.cli.output.Table;
import io.millrace.metadata.config.TextInput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/** Reads lines of topic, partition and offset, as {@code kafka-consumer-groups --reset-offsets --export} writes them. */
final class OffsetsFile {
    private OffsetsFile() {}

    /** @throws CliException with the line that is invalid */
    static Map<TopicPartition, Long> read(Path file) {
        List<String> lines;
        try {
            lines = TextInput.read(file).lines().toList();
        } catch (IOException e) {
            throw CliException.usage("--from-file: cannot read " + file + ". Check its name and permissions.", e);
        }
        Map<TopicPartition, Long> offsets = new HashMap<>();
        for (int index = 0; index < lines.size(); index++) {
            // No field can contain a quote or a separator, so this reads every dialect of CSV.
            String line = lines.get(index)
                    .replace("\"", "")
                    .replaceAll("\\h*[,;|\t]\\h*", ",")
                    .replaceAll("^[,\\h]+|[,\\h]+$", "");
            if (line.isEmpty() || line.startsWith("#") || line.equalsIgnoreCase("topic,partition,offset")) {
                continue;
            }
            String place = "Line " + (index + 1) + " of " + file;
            if (!line.matches("[\\w.-]+,\\d{1,9},\\d{1,18}")) {
                throw CliException.usage(place + " is '" + Table.printable(lines.get(index))
                        + "'. Write TOPIC,PARTITION,OFFSET, such as orders,0,42.");
            }
            String[] fields = line.split(",", -1);
            var partition = new TopicPartition(fields[0], Integer.parseInt(fields[1]));
            if (offsets.put(partition, Long.parseLong(fields[2])) != null) {
                throw CliException.usage(place + " repeats " + partition + ". Keep one of its lines.");
            }
        }
        if (offsets.isEmpty()) {
            throw CliException.usage(file + " has no offsets. Write lines such as orders,0,42.");
        }
        return offsets;
    }
}
