package io.millrace.cli.topic;

import io.millrace.api.admin.FreeTopicCall;
import io.millrace.api.admin.UndeleteCall;
import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.DeletedTopicRow;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.report.ActivityClient;
import io.millrace.client.AdminResponses;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.jspecify.annotations.Nullable;

/** Lists, restores and frees deleted topics. */
public record DeletedTopicsClient(Admin admin) {

    /** The deleted topics with this name, the newest first. None for a broker that keeps no deleted topics. */
    List<DeletedTopicRow> named(String topic) {
        return ActivityClient.rows(admin, Subject.DELETED, topic, DeletedTopicRow.class)
                .filter(row -> row.topic().equals(topic))
                .toList();
    }

    /** Frees all deleted topics with this name. */
    public void freeAll(String topic) {
        named(topic).forEach(row -> free(row.topicId()));
    }

    void restore(String topicId, String name, Optional<Long> retentionMs) {
        AdminCommand.operations(admin).call(UndeleteCall.TYPE, new UndeleteCall.Request(topicId, name, retentionMs));
    }

    /** A broker that is short of space frees a deleted topic by itself, and may have been faster. */
    void free(String topicId) {
        try {
            AdminCommand.operations(admin).call(FreeTopicCall.TYPE, new FreeTopicCall.Request(topicId));
        } catch (UnknownTopicIdException notKept) {
            boolean isRestored = AdminResponses.await(admin.listTopics().listings()).stream()
                    .anyMatch(topic -> topic.topicId().toString().equals(topicId));
            if (isRestored) {
                throw notKept;
            }
        }
    }

    /** @param id null if the user has named none */
    static CliException notFound(String topic, @Nullable String id) {
        return new CliException(
                ExitCode.NOT_FOUND,
                "There is no deleted topic '" + topic + "'" + (id == null ? "" : " with id " + id)
                        + ". A deleted topic is kept for deleted.topic.retention.ms, unless it is freed earlier."
                        + " 'millrace topic deleted' lists those that can be restored.");
    }
}
