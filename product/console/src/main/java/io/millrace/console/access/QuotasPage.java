package io.millrace.console.access;

import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityReport;
import io.millrace.api.report.ActivityRows.ClientRow;
import io.millrace.api.teams.TeamsReport;
import io.millrace.console.view.Basis;
import io.millrace.console.view.ConsoleException;
import io.millrace.console.view.ConsoleRequest;
import io.millrace.console.view.ConsoleView;
import io.millrace.console.view.JsonObject;
import io.millrace.insight.change.NewNames;
import io.millrace.insight.change.QuotaValues;
import io.millrace.insight.change.SettingText;
import io.millrace.insight.verdict.TeamRow;
import io.millrace.metadata.access.QuotaKey;
import io.millrace.metadata.team.TeamLimits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntityData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntryData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;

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
                        .put(basis(key, value))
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
        view.requireOnCluster(AclOperation.ALTER_CONFIGS);
        Map<String, @Nullable String> entity = entity(request);
        String name = request.text("key");
        QuotaKey key = QuotaKey.of(name).orElseThrow(() -> new ConsoleException("There is no quota " + name));
        Optional<Map<String, Double>> known = Optional.ofNullable(view.quotas().get(new ClientQuotaEntity(entity)));
        Optional<Double> before = known.map(values -> values.get(name));
        before.map(value -> basis(name, value))
                .orElse(Basis.absent("The quota " + name))
                .requireUnchanged(request);
        Optional<Double> after = request.find("value").map(text -> QuotaValues.parse(key, text));
        if (after.isPresent() && known.isEmpty()) {
            ConsoleException.requireNone(NewNames.quotaRefusal(entity));
        }
        if (request.isPreview()) {
            return JsonObject.question(
                    before.map(old -> "This changes the quota " + name + ": " + SettingText.number(old) + " -> "
                                    + after.map(SettingText::number).orElse("none"))
                            .orElse(null));
        }
        OpData change = new OpData().setKey(name).setRemove(after.isEmpty()).setValue(after.orElse(0.0));
        EntryData entry = new EntryData().setOps(List.of(change));
        entity.forEach((type, owner) ->
                entry.entity().add(new EntityData().setEntityType(type).setEntityName(owner)));
        var result = view.send(
                        VERSION,
                        new AlterClientQuotasRequestData().setEntries(List.of(entry)),
                        new AlterClientQuotasResponseData())
                .entries()
                .getFirst();
        ConsoleException.requireNoError(result.errorCode(), result.errorMessage());
        return new JsonObject();
    }

    private static Map<String, @Nullable String> entity(ConsoleRequest request) throws ConsoleException {
        if (!(request.parameters().get("entity") instanceof Map<?, ?> given) || given.isEmpty()) {
            throw new ConsoleException("Please enter a user, a client id or an IP address");
        }
        Map<String, @Nullable String> entity = new HashMap<>();
        given.forEach((type, name) -> entity.put(type.toString(), Objects.toString(name, null)));
        return entity;
    }

    private static Basis basis(String key, double value) {
        return Basis.of("The quota " + key, value);
    }
}
