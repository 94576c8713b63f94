package io.millrace.broker.api.quotas;

import io.millrace.broker.access.CopyGuard;
import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.ChangeSubmitter;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.api.RequestContext;
import io.millrace.metadata.MetadataCommand.AlterClientQuotas;
import io.millrace.metadata.MetadataCommand.ClientQuotaChange;
import io.millrace.metadata.MetadataLog;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntryData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.ApiError;

/**
 * AlterClientQuotas, versions 0 and 1 (KIP-546): sets and removes quotas of users, client ids and IP addresses, and the
 * limits of prefixes. Each entry succeeds or fails independently.
 */
public record AlterClientQuotasHandler(MetadataLog metadata) implements ApiHandler<AlterClientQuotasRequestData> {

    @Override
    public Class<AlterClientQuotasRequestData> requestType() {
        return AlterClientQuotasRequestData.class;
    }

    @Override
    public CompletionStage<AlterClientQuotasResponseData> handle(
            RequestContext context, AlterClientQuotasRequestData request) {
        return CompletableFuture.supplyAsync(() -> plan(request.entries()), context.blocking())
                .thenCompose(plan -> apply(context, plan, request.validateOnly()));
    }

    /** The valid changes, and the errors of the other entities. */
    private record Plan(List<ClientQuotaChange> changes, Map<ClientQuotaEntity, ApiError> errors) {}

    private Plan plan(List<EntryData> entries) {
        Map<ClientQuotaEntity, ApiError> errors = new LinkedHashMap<>();
        Map<ClientQuotaEntity, ClientQuotaChange> changes = new LinkedHashMap<>();
        for (EntryData entry : entries) {
            ClientQuotaEntity entity = QuotaChanges.entity(entry);
            try {
                if (changes.remove(entity) != null || errors.containsKey(entity)) {
                    throw new InvalidRequestException("Ignoring duplicate entity " + entity);
                }
                changes.put(entity, QuotaChanges.change(entity, entry));
            } catch (ApiException e) {
                errors.put(entity, ApiError.fromThrowable(e));
            }
        }
        return new Plan(List.copyOf(changes.values()), errors);
    }

    private CompletableFuture<AlterClientQuotasResponseData> apply(
            RequestContext context, Plan plan, boolean validateOnly) {
        List<ClientQuotaChange> changes = plan.changes().stream()
                .filter(change -> !change.set().isEmpty() || !change.remove().isEmpty())
                .toList();
        return new CopyGuard(metadata, context.blocking(), ChangeSubmitter.to(metadata))
                .submit(context.access(), new AlterClientQuotas(changes), validateOnly || changes.isEmpty())
                .thenApply(error -> response(plan, error));
    }

    private static AlterClientQuotasResponseData response(Plan plan, ApiError errorOfChanges) {
        List<AlterClientQuotasResponseData.EntryData> results = new ArrayList<>();
        plan.changes().forEach(change -> results.add(result(change.entity(), errorOfChanges)));
        plan.errors().forEach((entity, error) -> results.add(result(entity, error)));
        return new AlterClientQuotasResponseData().setEntries(results);
    }

    private static AlterClientQuotasResponseData.EntryData result(ClientQuotaEntity entity, ApiError error) {
        return new AlterClientQuotasResponseData.EntryData()
                .setErrorCode(error.error().code())
                .setErrorMessage(CommandResults.errorMessage(error))
                .setEntity(entity.entries().entrySet().stream()
                        .map(part -> new AlterClientQuotasResponseData.EntityData()
                                .setEntityType(part.getKey())
                                .setEntityName(part.getValue()))
                        .toList());
    }
}
