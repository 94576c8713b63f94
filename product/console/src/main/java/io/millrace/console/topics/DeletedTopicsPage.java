package io.millrace.console.topics;

import io.millrace.api.admin.UndeleteCall;
import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityReport;
import io.millrace.api.report.DeletedTopicRow;
import io.millrace.console.view.ConsoleException;
import io.millrace.console.view.ConsoleRequest;
import io.millrace.console.view.ConsoleView;
import io.millrace.console.view.JsonObject;
import io.millrace.insight.change.InvalidChangeException;
import io.millrace.insight.change.SettingUnits;
import io.millrace.insight.change.TopicHarm;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.resource.ResourceType;

/** Lists and restores deleted topics. */
public record DeletedTopicsPage(ConsoleView view) {
    public JsonObject list(ConsoleRequest request) throws IOException {
        ActivityReport<DeletedTopicRow> all = view.report(Subject.DELETED, "", DeletedTopicRow.class);
        return JsonObject.of(all.rows().stream()
                .filter(row -> request.finds(row.topic()))
                .map(row -> new JsonObject()
                        .put("deleted", row)
                        .put(
                                "mayRestore",
                                view.allowsOnCluster(AclOperation.DELETE)
                                        || view.allows(AclOperation.DELETE, ResourceType.TOPIC, row.topic())))
                .toList());
    }

    /** The id is the basis of this form: the broker refuses one that was restored or freed meanwhile. */
    public JsonObject restore(ConsoleRequest request) throws ConsoleException {
        String name = request.text("name").strip();
        Optional<Long> retentionMs = request.find("retention")
                .map(text -> SettingUnits.resolve(Map.of(TopicConfig.RETENTION_MS_CONFIG, text))
                        .get(TopicConfig.RETENTION_MS_CONFIG))
                .map(Long::valueOf);
        try {
            view.operations().call(UndeleteCall.TYPE, new UndeleteCall.Request(request.text("id"), name, retentionMs));
        } catch (TopicExistsException e) {
            throw new InvalidChangeException(
                    "A topic named '" + name + "' exists. Enter another name, such as " + name + "-restored", e);
        } catch (PolicyViolationException e) {
            throw new InvalidChangeException(
                    String.valueOf(e.getMessage())
                            .replace("repeat the command with --retention-ms=-1", "enter the retention -1"),
                    e);
        }
        boolean isRenamed = !request.find("topic").orElse(name).equals(name);
        return new JsonObject().put("warnings", isRenamed ? List.of(TopicHarm.restoredAs(name)) : List.of());
    }
}
