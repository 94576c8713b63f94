package io.millrace.console.access;

import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityReport;
import io.millrace.api.report.ActivityRows.ClientRow;
import io.millrace.api.teams.TeamsReport;
import io.millrace.console.view.ConsoleException;
import io.millrace.console.view.ConsoleRequest;
import io.millrace.console.view.ConsoleView;
import io.millrace.console.view.JsonObject;
import io.millrace.insight.verdict.TeamRow;
import io.millrace.metadata.team.TeamLimits;
import io.millrace.security.acl.InvisibleCharacters;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntityData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntryData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;

/** Lists and sets client quotas, and lists the clients that they have delayed, and the limits of teams. */
public record QuotasPage(ConsoleView view) {
    private static final short VERSION = 1;

    public JsonObject list(ConsoleRequest request) {
        List<JsonObject> rows = new ArrayList<>();
        view.quotas().forEach((entity, values) -> {
            if (!TeamLimits.isPrefix(entity) && request.finds(entity.entries().toString())) {
                values.forEach((key, value) -> rows.add(new JsonObject()
                        .put("entity", entity.entries())
                        .put("key", key)
                        .put("value", value)));
            }
        });
        return JsonObject.of(rows);
    }

    public JsonObject teams(ConsoleRequest request) {
        TeamsReport report = TeamsReport.of(view.operations(), "");
        List<Integer> missing = report.teams().isEmpty() ? List.of() : report.missingBrokers();
        return JsonObject.of(new ActivityReport<>(TeamRow.of(report.teams()), missing, false), request);
    }

    public JsonObject throttled(ConsoleRequest request) throws IOException {
        ActivityReport<ClientRow> all = view.report(Subject.CLIENTS, "", ClientRow.class);
        List<ClientRow> delayed = all.rows().stream()
                .filter(client -> client.throttleMs() > 0)
                .sorted(Comparator.comparingLong(ClientRow::throttleMs).reversed())
                .toList();
        return JsonObject.of(new ActivityReport<>(delayed, all.missingBrokers(), all.truncated()), request);
    }

    /** Removes the quota if the request has no value. In its entity, null names the default. */
    public JsonObject set(ConsoleRequest request) throws ConsoleException, IOException {
        if (!(request.parameters().get("entity") instanceof Map<?, ?> entity) || entity.isEmpty()) {
            throw new ConsoleException("Please enter a user, a client id or an IP address");
        }
        OpData change = new OpData()
                .setKey(request.text("key"))
                .setRemove(request.find("value").isEmpty());
        try {
            change.setValue(Double.parseDouble(request.find("value").orElse("0")));
        } catch (NumberFormatException e) {
            throw new ConsoleException("Please enter a number as the limit");
        }
        if (!change.remove()) {
            ConsoleException.requireNone(InvisibleCharacters.problem(
                            entity.values().stream().flatMap(Stream::ofNullable).map(Object::toString))
                    .filter(_ -> view.quotas().keySet().stream()
                            .noneMatch(known -> known.entries().equals(entity))));
        }
        EntryData entry = new EntryData().setOps(List.of(change));
        entity.forEach((type, name) -> entry.entity()
                .add(new EntityData().setEntityType(type.toString()).setEntityName(Objects.toString(name, null))));
        var result = view.send(
                        VERSION,
                        new AlterClientQuotasRequestData().setEntries(List.of(entry)),
                        new AlterClientQuotasResponseData())
                .entries()
                .getFirst();
        ConsoleException.requireNoError(result.errorCode(), result.errorMessage());
        return new JsonObject();
    }
}
