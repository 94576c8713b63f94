package io.millrace.cli.topic;

import io.millrace.api.report.DeletedTopicRow;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.Confirmation;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.report.AdminChangeFacts;
import io.millrace.insight.change.TopicHarm;
import io.millrace.system.Amounts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DeleteTopicsResult;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace topic delete}. */
@Command(
        name = "delete",
        header = "Delete topics with all their records.",
        description = "'millrace topic undelete' restores a deleted topic, by default for one hour.",
        footer = """
        Examples:
          millrace topic delete orders
          millrace topic delete orders payments --if-exists
          millrace topic delete orders --now\
        """)
final class TopicDeleteCommand extends AdminCommand {
    @Parameters(arity = "1..*", paramLabel = "TOPIC", description = "Names of the topics.")
    List<String> topics = List.of();

    @Option(names = "--if-exists", description = "Skip topics that do not exist instead of failing.")
    boolean ifExists;

    @Option(
            names = "--now",
            description =
                    "Free the disk space at once, so that the topic cannot be restored. For a topic that is deleted already,"
                            + " add --id.")
    boolean now;

    @Option(names = "--id", paramLabel = "ID", description = "With --now: free only the deleted topic with this id.")
    @Nullable
    String id;

    @Mixin
    Confirmation confirmation = new Confirmation();

    @Override
    protected void run(Admin admin) {
        var deleted = new DeletedTopicsClient(admin);
        if (id != null) {
            freeById(deleted);
            return;
        }
        if (!isConfirmed(confirmation, () -> change(admin, deleted))) {
            return;
        }
        if (now) {
            topics.forEach(topic -> deleteNow(admin, deleted, topic));
            return;
        }
        DeleteTopicsResult result = admin.deleteTopics(topics);
        List<String> done = new ArrayList<>();
        try {
            for (String topic : topics) {
                boolean exists = awaitDeletion(result, topic);
                report(topic, exists, "Deleted topic " + topic + ".");
                if (exists) {
                    done.add(topic);
                }
            }
        } finally {
            if (!json && !done.isEmpty()) {
                explainUndo(deleted, done);
            }
        }
    }

    private String change(Admin admin, DeletedTopicsClient deleted) {
        Set<String> existing = allTopicNames(admin);
        var changes = new TopicHarm(new AdminChangeFacts(admin));
        var text = new StringJoiner("\n");
        for (String topic : topics) {
            if (existing.contains(topic)) {
                text.add(changes.deletion(topic, now));
            } else if (ifExists) {
                text.add("Topic " + topic + " does not exist.");
            } else {
                throw now ? notFound(topic, ids(deleted.named(topic))) : CliException.topicNotFound(topic);
            }
        }
        return text.toString();
    }

    /** Returns false if the topic does not exist and {@code --if-exists} is given. */
    private boolean awaitDeletion(DeleteTopicsResult result, String topic) {
        try {
            awaitTopic(topic, result.topicNameValues().get(topic));
            return true;
        } catch (CliException e) {
            if (ifExists) {
                return false;
            }
            throw e;
        }
    }

    private void report(String topic, boolean deleted, String line) {
        printResult(deleted ? line : "Topic " + topic + " does not exist.", "topic", topic, "deleted", deleted);
    }

    /** Writes to stderr, so that scripts find only the result on stdout. */
    private void explainUndo(DeletedTopicsClient deleted, List<String> done) {
        String topic = done.getFirst();
        try {
            deleted.named(topic).stream()
                    .findFirst()
                    .ifPresent(row -> err().println("To undo this within " + Amounts.duration(row.remainingMs())
                            + ": millrace topic undelete " + (done.size() == 1 ? topic : "TOPIC")));
        } catch (KafkaException e) {
            warn("Cannot tell whether 'millrace topic undelete TOPIC' can undo this: " + e.getMessage());
        }
    }

    /** Earlier topics of the name stay: a user may delete a topic that a client has created again, to restore the old one. */
    private void deleteNow(Admin admin, DeletedTopicsClient deleted, String topic) {
        Set<String> earlier = ids(deleted.named(topic));
        boolean existed;
        try {
            await(admin.deleteTopics(List.of(topic)).all());
            existed = true;
        } catch (UnknownTopicOrPartitionException e) {
            if (!ifExists) {
                throw notFound(topic, earlier);
            }
            existed = false;
        }
        if (existed) {
            ids(deleted.named(topic)).stream()
                    .filter(each -> !earlier.contains(each))
                    .forEach(deleted::free);
        }
        report(topic, existed, "Deleted topic " + topic + " for good.");
        if (!earlier.isEmpty()) {
            warn("Earlier topics of that name are still kept. List them with: millrace topic deleted " + topic);
        }
    }

    /** A repeated command must not free topics that its first run has kept. */
    private static CliException notFound(String topic, Set<String> kept) {
        return new CliException(
                ExitCode.NOT_FOUND,
                "Topic '" + topic + "' does not exist"
                        + (kept.isEmpty()
                                ? ", and no deleted topic had this name. List them with 'millrace topic list' and 'millrace topic deleted'."
                                : ". To free a deleted topic of that name for good, run: millrace topic delete " + topic
                                        + " --now --id="
                                        + (kept.size() == 1 ? kept.iterator().next() : "ID")
                                        + "\n'millrace topic deleted " + topic + "' lists them."));
    }

    private void freeById(DeletedTopicsClient deleted) {
        if (!now || topics.size() > 1) {
            throw CliException.usage("--id needs --now and a single topic.");
        }
        String topic = topics.getFirst();
        Optional<String> found = ids(deleted.named(topic)).stream()
                .filter(each -> each.equals(id))
                .findFirst();
        if (found.isEmpty() && !ifExists) {
            throw DeletedTopicsClient.notFound(topic, id);
        }
        if (found.isEmpty()
                || isConfirmed(
                        confirmation,
                        () -> "This frees the deleted topic " + topic + " with id " + id + " for good.")) {
            found.ifPresent(deleted::free);
            report(topic, found.isPresent(), "Freed the deleted topic " + topic + '.');
        }
    }

    private static Set<String> ids(List<DeletedTopicRow> rows) {
        return rows.stream().map(DeletedTopicRow::topicId).collect(Collectors.toSet());
    }
}
