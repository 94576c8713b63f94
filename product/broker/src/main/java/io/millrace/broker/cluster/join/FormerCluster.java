package io.millrace.broker.cluster.join;

import io.millrace.metadata.ClusterImage;
import io.millrace.system.Amounts;
import io.millrace.system.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.internals.Topic;

/**
 * A cluster that expects one of its members at the address of this stand-alone broker. Usually that member has started with an empty
 * directory, and has founded a cluster of its own. Clients of the former one would send their records to both.
 *
 * <p>The text file {@code other-cluster} in the metadata directory keeps the broker from starting at that address again. Its first line is
 * the address, and the rest is the reason.
 */
public record FormerCluster(Path metaDirectory) {
    private static final int NAMED_TOPICS_MAX = 10;

    /**
     * Describes the situation and the next steps.
     *
     * @param caller who has connected, and whom it expects
     */
    public String describe(String caller, String address, ClusterImage image) {
        Path data = metaDirectory.resolveSibling("");
        return "its address " + address + " belongs to a broker of another cluster (" + caller + "), but " + data
                + " holds a stand-alone broker. If the disk of that broker is not mounted, mount it and start again."
                + " If its data is lost, move " + data + " elsewhere, and start with --join HOST:PORT of another"
                + " broker of that cluster. " + describeTopics(image)
                + " If this broker is meant to be stand-alone, give it another address, or remove this address from"
                + " that cluster and delete " + file();
    }

    private static String describeTopics(ClusterImage image) {
        List<String> topics = image.topics().keySet().stream()
                .filter(name -> !Topic.isInternal(name))
                .sorted()
                .toList();
        if (topics.isEmpty()) {
            return "No topics were created here.";
        }
        return "That cluster lacks the records that clients have sent to these topics here: "
                + Amounts.firstOf(topics, NAMED_TOPICS_MAX)
                + ". They stay in this directory. To read them, start it with --listen at another address.";
    }

    /** Returns when the file is durable. */
    public void record(String address, String reason) throws IOException {
        DurableFiles.write(file(), ByteBuffer.wrap((address + "\n" + reason + "\n").getBytes(StandardCharsets.UTF_8)));
    }

    public boolean isRecorded() {
        return Files.exists(file());
    }

    /** @throws IOException if an earlier run at this address has been stopped */
    public void requireOtherAddress(String address) throws IOException {
        if (isRecorded()) {
            String text = Files.readString(file());
            if (text.startsWith(address + "\n")) {
                throw new IOException("This broker does not start, because "
                        + text.substring(address.length()).strip());
            }
        }
    }

    private Path file() {
        return metaDirectory.resolve("other-cluster");
    }
}
